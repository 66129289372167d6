{{- define "matriarch.name" }}{{ .Release.Name }}-matriarch{{ end }}

{{- /* The suffix of the members' host names. */}}
{{- define "matriarch.domain" -}}
{{ include "matriarch.name" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- /* The most that the schema allows. Certificates and files are made for all of them. */}}
{{- define "matriarch.mostMembers" }}7{{ end }}

{{- define "matriarch.labels" -}}
app.kubernetes.io/name: matriarch
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "matriarch.memberLabels" -}}
{{ include "matriarch.labels" . }}
app.kubernetes.io/component: member
{{- end }}

{{- /* The labels of a pod. Takes the chart's context and the name of the template with its own labels. */}}
{{- define "matriarch.podLabels" -}}
{{ merge (include .own .chart | fromYaml) (.chart.Values.podLabels | default dict) | toJson }}
{{- end }}

{{- /* Empty if the chart is turned off. With --reuse-values, a release of 0.4.0 has no such value. */}}
{{- define "matriarch.enabled" }}{{ if ne (toString .Values.enabled) "false" }}yes{{ end }}{{ end }}

{{- /* The names of the Secrets in use, whether named or generated. */}}
{{- define "matriarch.secrets" -}}
{{- $name := include "matriarch.name" . -}}
passwords: {{ .Values.passwords.existingSecret | default (print $name "-passwords") | quote }}
app: {{ .Values.app.existingSecret | default (print $name "-app") | quote }}
tls: {{ .Values.tls.existingSecret | default (print $name "-tls") | quote }}
raft: {{ .Values.tls.raftExistingSecret | default (print $name "-raft-tls") | quote }}
passphrase: {{ .Values.backup.passphraseSecret | default (print $name "-backup") | quote }}
{{- end }}

{{- /* The ordinals of the members that have a volume, with a space after each. */}}
{{- define "matriarch.volumes" }}
{{- range until (include "matriarch.mostMembers" . | int) }}
{{- $claim := printf "data-%s-%d" (include "matriarch.name" $) . }}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $claim }}{{ . }} {{ end }}
{{- end }}
{{- end }}
