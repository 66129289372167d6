{{- if include "matriarch.enabled" . }}
{{- $name := include "matriarch.name" . }}
{{- $routers := list }}
{{- range until (int .Values.members) }}
{{- $routers = append $routers (printf "%s-%d.%s:5000" $name . (include "matriarch.domain" $)) }}
{{- end }}
{{- $target := printf "%s/%s" (join "," $routers) .Values.app.database }}
{{- $user := .Values.app.user }}
# For clients that choose a router themselves, and so need not wait until Kubernetes has noticed a lost node.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-routers
  labels: {{- include "matriarch.labels" . | nindent 4 }}
data:
  uri: postgresql://{{ $user }}@{{ $target }}?sslmode=require&connect_timeout=2
  # A silent host uses up the connectTimeout of all later ones, so the order must differ between attempts.
  jdbc-uri: jdbc:postgresql://{{ $target }}?user={{ $user }}&sslmode=require&connectTimeout=2&loadBalanceHosts=true
{{- end }}
