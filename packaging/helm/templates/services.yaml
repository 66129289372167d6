{{- if include "matriarch.enabled" . }}
{{- $name := include "matriarch.name" . }}
# The members' host names, which they need before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-members
  labels: {{- include "matriarch.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "matriarch.memberLabels" . | nindent 4 }}
  ports:
    - {name: raft, port: 2380}
    - {name: postgresql, port: 5432}
    - {name: rest, port: 8008}
{{- range list "primary" "replicas" }}
---
# Leads to the router of any ready pod, so a failover changes nothing in Kubernetes.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ . }}
  labels: {{- include "matriarch.labels" $ | nindent 4 }}
  {{- with $.Values.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ $.Values.service.type }}
  selector: {{- include "matriarch.memberLabels" $ | nindent 4 }}
  ports:
    - {name: postgresql, port: 5432, targetPort: {{ . }}}
{{- end }}
{{- end }}
