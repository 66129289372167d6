{{- if and (include "matriarch.enabled" .) .Values.podMonitor.enabled -}}
{{- $name := include "matriarch.name" . -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{ merge (include "matriarch.labels" . | fromYaml) .Values.podMonitor.labels | toJson }}
spec:
  selector:
    matchLabels: {{- include "matriarch.memberLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: rest
      scheme: https
      interval: 15s
      relabelings: [{targetLabel: job, replacement: matriarch}]
      tlsConfig:
        serverName: {{ $name }}-0.{{ include "matriarch.domain" . }}
        ca: {secret: {name: {{ (include "matriarch.secrets" . | fromYaml).tls | quote }}, key: ca.crt}}
{{- end }}
