{{- if include "matriarch.enabled" . }}
{{- $name := include "matriarch.name" . }}
{{- $domain := include "matriarch.domain" . }}
{{- $secrets := include "matriarch.secrets" . | fromYaml }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "matriarch.labels" . | nindent 4 }}
  # The next upgrade compares its values with these.
  annotations:
    matriarch/members: {{ int .Values.members | quote }}
    matriarch/domain: {{ .Values.clusterDomain | quote }}
    matriarch/passwords: {{ $secrets.passwords | quote }}
    {{- range $key, $secret := pick $secrets "app" "tls" "raft" }}
    matriarch/{{ $key }}: {{ quote $secret }}
    {{- end }}
    matriarch/next-passwords: {{ .Values.passwords.nextSecret | quote }}
    matriarch/passphrase: {{ ternary $secrets.passphrase "" (ne .Values.backup.s3.bucket "") | quote }}
data:
  shared.yml: | {{- include "matriarch.sharedFile" . | nindent 4 }}
  bootstrap.yml: | {{- include "matriarch.bootstrapFile" . | nindent 4 }}
---
# Each pod mounts its own file as matriarch.yml. A pod that is about to leave still finds one.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-members
  labels: {{- include "matriarch.labels" . | nindent 4 }}
data:
  {{- range $member := until (include "matriarch.mostMembers" . | int) }}
  {{- $host := printf "%s-%d.%s" $name $member $domain }}
  {{- $partners := list }}
  {{- range without (until (int $.Values.members)) $member }}
  {{- $partners = append $partners (printf "%s-%d.%s:2380" $name . $domain) }}
  {{- end }}
  {{ $name }}-{{ $member }}.yml: |
    name: {{ $name }}-{{ $member }}
    raft:
      data_dir: /var/lib/matriarch/raft
      self_addr: {{ $host }}:2380
      bind_addr: '*:2380'
      partner_addrs: {{ toJson $partners }}
    restapi: {connect_address: '{{ $host }}:8008'}
    postgresql: {connect_address: '{{ $host }}:5432'}
  {{- end }}
{{- end }}
