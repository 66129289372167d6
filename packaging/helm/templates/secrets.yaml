{{- /*
A Secret is rendered only while it is missing, and as a hook, which Helm does not manage afterwards. So no upgrade,
rollback or uninstallation changes it. The policy hook-failed replaces the default, which would delete an existing one.

"helm template" cannot see that a Secret exists, and renders another. The type of a Secret cannot change, so a random
type makes Kubernetes refuse that. "immutable" would too, but a kubelet goes on serving such a Secret after its renewal.
*/}}
{{- define "matriarch.secret" }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .name }}
  labels: {{- include "matriarch.labels" .chart | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: '-1'
    helm.sh/hook-delete-policy: hook-failed
    # Argo CD would render another value at each sync, and delete the Secret after a failed one.
    argocd.argoproj.io/hook: Skip
type: matriarch/generated-{{ randAlphaNum 12 | lower }}
{{- if .immutable }}
immutable: true
{{- end }}
data:
  {{- range $key, $value := .data }}
  {{ $key }}: {{ b64enc $value | quote }}
  {{- end }}
{{- end }}

{{- /* Refuses to generate what the data on the volumes depends on. */}}
{{- define "matriarch.requireNoVolumes" }}
{{- if include "matriarch.volumes" .chart }}
{{- fail (print "The volumes of this release exist, but the Secret " .name " does not. Restore it, or name another in "
  .value ". For a new cluster, delete the PersistentVolumeClaims data-" (include "matriarch.name" .chart) "-*.") }}
{{- end }}
{{- end }}

{{- if include "matriarch.enabled" . }}
{{- $name := include "matriarch.name" . }}
{{- $namespace := .Release.Namespace }}

{{- $secret := print $name "-passwords" }}
{{- if not (or .Values.passwords.existingSecret (lookup "v1" "Secret" $namespace $secret)) }}
{{- include "matriarch.requireNoVolumes" (dict "chart" . "name" $secret "value" "passwords.existingSecret") }}
{{- $data := dict }}
{{- range list "superuser" "replication" "rewind" "restapi" }}{{ $_ := set $data . (randAlphaNum 32) }}{{ end }}
{{- include "matriarch.secret" (dict "chart" . "name" $secret "data" $data) }}
{{- end }}

{{- /* Also without backups, so that a missing passphrase is always a lost one. */}}
{{- $secret = print $name "-backup" }}
{{- if not (or .Values.backup.passphraseSecret (lookup "v1" "Secret" $namespace $secret)) }}
{{- include "matriarch.requireNoVolumes" (dict "chart" . "name" $secret "value" "backup.passphraseSecret") }}
{{- $data := dict "passphrase" (randAlphaNum 48) }}
{{- include "matriarch.secret" (dict "chart" . "name" $secret "data" $data "immutable" true) }}
{{- end }}

{{- /* The hook gives the role this password, so deleting the Secret asks for a new one. */}}
{{- $secret = print $name "-app" }}
{{- if not (or .Values.app.existingSecret (lookup "v1" "Secret" $namespace $secret)) }}
{{- $host := printf "%s-primary.%s.svc" $name $namespace }}
{{- $data := dict "host" $host "port" "5432" "dbname" .Values.app.database "username" .Values.app.user }}
{{- $_ := set $data "password" (randAlphaNum 32) }}
{{- $uri := printf "postgresql://%s:%s@%s:5432/%s?sslmode=require" $data.username $data.password $host $data.dbname }}
{{- include "matriarch.secret" (dict "chart" . "name" $secret "data" (set $data "uri" $uri)) }}
{{- end }}

{{- $members := list }}
{{- range until (include "matriarch.mostMembers" . | int) }}
{{- $members = append $members (printf "%s-%d.%s" $name . (include "matriarch.domain" $)) }}
{{- end }}
{{- $all := concat $members .Values.tls.extraNames (list "localhost") }}
{{- range list (print $name "-primary") (print $name "-replicas") }}
{{- $service := printf "%s.%s.svc" . $namespace }}
{{- $all = concat $all (list . (print . "." $namespace) $service (print $service "." $.Values.clusterDomain)) }}
{{- end }}

{{- /* No pod mounts the CAs' keys. */}}
{{- range list (dict "prefix" $name "value" "existingSecret" "names" $all)
  (dict "prefix" (print $name "-raft") "value" "raftExistingSecret" "names" $members) }}
{{- if not (or (get $.Values.tls .value) (lookup "v1" "Secret" $namespace (print .prefix "-tls"))) }}
{{- $secret = print .prefix "-ca" }}
{{- $ca := "" }}
{{- with lookup "v1" "Secret" $namespace $secret }}
{{- $ca = buildCustomCert (index .data "ca.crt") (index .data "ca.key") }}
{{- else }}
{{- include "matriarch.requireNoVolumes" (dict "chart" $ "name" $secret "value" (print "tls." .value)) }}
{{- $ca = genCA $secret 3650 }}
{{- $data := dict "ca.crt" $ca.Cert "ca.key" $ca.Key }}
{{- include "matriarch.secret" (dict "chart" $ "name" $secret "data" $data "immutable" true) }}
{{- end }}
{{- $issued := genSignedCert .prefix nil .names (int $.Values.tls.days) $ca }}
{{- $data := dict "tls.crt" $issued.Cert "tls.key" $issued.Key "ca.crt" $ca.Cert }}
{{- include "matriarch.secret" (dict "chart" $ "name" (print .prefix "-tls") "data" $data) }}
{{- end }}
{{- end }}
{{- end }}
