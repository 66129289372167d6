{{- define "matriarch.job" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "matriarch.name" .chart }}-{{ .script }}
  labels: {{- include "matriarch.labels" .chart | nindent 4 }}
  annotations:
    helm.sh/hook: {{ .hooks }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: {{ .seconds }}
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {{ include "matriarch.podLabels" (dict "chart" .chart "own" "matriarch.labels") }}
    spec:
      {{- with .grace }}
      terminationGracePeriodSeconds: {{ . }}
      {{- end }}
      {{- include "matriarch.scriptPod" . | nindent 6 }}
{{- end }}

{{- if include "matriarch.enabled" . }}
{{- $name := include "matriarch.name" . }}
{{- $inUse := include "matriarch.secrets" . | fromYaml }}

{{- include "matriarch.job" (dict "chart" . "script" "prepare" "hooks" "pre-upgrade,pre-rollback" "seconds" 300
  "secrets" (pick $inUse "passwords" "tls" "raft")
  "variables" (dict "MOST_MEMBERS" (include "matriarch.mostMembers" .) "REVISION" (include "matriarch.revision" .)
    "ALLOW_OUTAGE" .Values.allowOutage)) }}

{{- /*
The script ends itself at the deadline, and says why. Kubernetes ends a pod that has started late, or not at all. The
grace period lets a restart finish.
*/}}
{{- $deadline := .Values.upgradeDeadlineSeconds | default 240 | int }}
{{- $dynamic := include "matriarch.dynamic" . | fromYaml }}
{{- include "matriarch.job" (dict "chart" . "script" "apply" "hooks" "post-install,post-upgrade,post-rollback"
  "library" "parameters" "seconds" (ternary 86400 (add $deadline 45) .Release.IsInstall) "grace" 86400
  "secrets" (merge (omit $inUse "passphrase")
    (dict "next-passwords" .Values.passwords.nextSecret "previous-passwords" .Values.passwords.previousSecret))
  "variables" (dict "REVISION" (include "matriarch.revision" .) "ALLOW_OUTAGE" .Values.allowOutage
    "DEADLINE" $deadline "IS_INSTALL" .Release.IsInstall
    "APP_USER" .Values.app.user "APP_DATABASE" .Values.app.database
    "MODE" (toJson $dynamic.synchronous_mode) "STRICT" $dynamic.synchronous_mode_strict
    "LEASE" (toJson $dynamic.leader_lease) "MAX_LEASE" (toJson $dynamic.max_leader_lease)
    "PARAMETERS" (toJson $dynamic.postgresql.parameters) "HBA" (toJson $dynamic.postgresql.pg_hba)
    "BACKUP" (toJson $dynamic.backup))) }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  labels: {{ include "matriarch.podLabels" (dict "chart" . "own" "matriarch.labels") }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  {{- include "matriarch.scriptPod" (dict "chart" . "script" "test" "secrets" (pick $inUse "app" "tls")
    "variables" (dict "PGUSER" .Values.app.user "PGDATABASE" .Values.app.database)) | nindent 2 }}
{{- end }}
