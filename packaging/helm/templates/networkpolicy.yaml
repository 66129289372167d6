{{- if and (include "matriarch.enabled" .) .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "matriarch.name" . }}
  labels: {{- include "matriarch.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "matriarch.memberLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The members, the hooks and the test.
    - from:
        - podSelector:
            matchLabels: {{- include "matriarch.labels" . | nindent 14 }}
    {{- with .Values.networkPolicy.clients }}
    - from: {{ toJson . }}
      ports: [{port: 5000}, {port: 5001}]
    {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - from: {{ toJson . }}
      ports: [{port: 8008}]
    {{- end }}
{{- end }}
