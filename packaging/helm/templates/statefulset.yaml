{{- if include "matriarch.enabled" . }}
{{- $name := include "matriarch.name" . }}
{{- $revision := include "matriarch.revision" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "matriarch.labels" . | nindent 4 }}
  # As it was written. Kubernetes stores 1024Gi as 1Ti.
  annotations: {matriarch/size: {{ .Values.storage.size | quote }}}
spec:
  serviceName: {{ $name }}-members
  replicas: {{ int .Values.members }}
  # No pod becomes ready without a majority.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "matriarch.memberLabels" . | nindent 6 }}
  template: {{- include "matriarch.memberPod" (dict "chart" . "revision" $revision) | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ .Values.storage.size }}}}
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
{{- if gt (int .Values.members) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "matriarch.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "matriarch.memberLabels" . | nindent 6 }}
{{- end }}
{{- end }}
