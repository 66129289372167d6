{{- /* What the pods of members, hooks and the test have in common. */}}
{{- define "matriarch.pod" -}}
automountServiceAccountToken: false
# The variables of a Service named matriarch-* would be read as settings.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
  # Otherwise each start changes the mode of every file.
  fsGroupChangePolicy: OnRootMismatch
  {{- range $key, $id := .Values.podSecurityContext }}
  {{ $key }}: {{ int64 $id }}
  {{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $key, $value := pick .Values "nodeSelector" "tolerations" "priorityClassName" "serviceAccountName" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "matriarch.container" -}}
image: {{ printf "%s:%s" .Values.image.repository .Values.image.tag | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- /* These two take a map from a directory in /etc/matriarch to a Secret's name, which may be empty. */}}
{{- define "matriarch.secretMounts" -}}
- {name: tmp, mountPath: /tmp}
{{- range $directory, $secret := . }}
{{- if $secret }}
- {name: {{ $directory }}, mountPath: /etc/matriarch/{{ $directory }}, readOnly: true}
{{- end }}
{{- end }}
{{- end }}

{{- define "matriarch.secretVolumes" -}}
- {name: tmp, emptyDir: {}}
{{- range $directory, $secret := . }}
{{- if $secret }}
- {name: {{ $directory }}, secret: {secretName: {{ quote $secret }}, defaultMode: 288}}  # 0440
{{- end }}
{{- end }}
{{- end }}

{{- /* The user's affinity with the members' own anti-affinity, and their spread. */}}
{{- define "matriarch.placement" -}}
{{- $members := dict "matchLabels" (include "matriarch.memberLabels" . | fromYaml) }}
{{- $term := dict "topologyKey" .Values.topologyKey "labelSelector" $members }}
{{- if eq .Values.antiAffinity "preferred" }}
{{- $term = dict "weight" 100 "podAffinityTerm" $term }}
{{- end }}
{{- $kind := print .Values.antiAffinity "DuringSchedulingIgnoredDuringExecution" }}
{{- $affinity := deepCopy (.Values.affinity | default dict) }}
{{- $apart := $affinity.podAntiAffinity | default dict }}
{{- $_ := set $apart $kind (append (get $apart $kind | default list) $term) -}}
affinity: {{ set $affinity "podAntiAffinity" $apart | toJson }}
{{- with .Values.topologySpreadConstraints }}
topologySpreadConstraints:
  {{- range . }}
  - {{ set (deepCopy .) "labelSelector" (.labelSelector | default $members) | toJson }}
  {{- end }}
{{- end }}
{{- end }}

{{- /* The members' pod. Takes the chart's context and the revision. */}}
{{- define "matriarch.memberPod" -}}
{{- $revision := .revision }}
{{- with .chart }}
{{- $name := include "matriarch.name" . }}
{{- $inUse := include "matriarch.secrets" . | fromYaml }}
{{- $secrets := pick $inUse "passwords" "tls" "raft" }}
{{- $_ := set $secrets "next-passwords" .Values.passwords.nextSecret }}
{{- $_ = set $secrets "previous-passwords" .Values.passwords.previousSecret }}
{{- with .Values.backup.s3 }}
{{- if .bucket }}
{{- $secrets = merge $secrets (dict "passphrase" $inUse.passphrase "s3" .existingSecret "s3-ca" .caSecret) }}
{{- end }}
{{- end }}
{{- with .Values.cloneFrom }}
{{- if .scope }}
{{- $secrets = merge $secrets (dict "source-s3" .s3.existingSecret "source-s3-ca" .s3.caSecret) }}
{{- $_ = set $secrets "source-passphrase" .passphraseSecret }}
{{- end }}
{{- end -}}
metadata:
  labels: {{ include "matriarch.podLabels" (dict "chart" . "own" "matriarch.memberLabels") }}
  annotations:
    kubectl.kubernetes.io/default-container: matriarch
    checksum/config: {{ include "matriarch.sharedFile" . | sha256sum | quote }}
    # A file of conf.d. Tells the hook, which has no access to Kubernetes, that this pod has been replaced.
    matriarch/tags: 'tags: {pod: {{ $revision }}}'
    {{- with .Values.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- include "matriarch.pod" . | nindent 2 }}
  terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
  {{- include "matriarch.placement" . | nindent 2 }}
  containers:
    - name: matriarch
      {{- include "matriarch.container" . | nindent 6 }}
      env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: POD_NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
      ports:
        - {name: raft, containerPort: 2380}
        - {name: primary, containerPort: 5000}
        - {name: replicas, containerPort: 5001}
        - {name: postgresql, containerPort: 5432}
        - {name: rest, containerPort: 8008}
      # There is no liveness probe: a restart helps neither a long recovery nor a lost majority.
      readinessProbe:
        httpGet: {path: /member-readiness, port: rest, scheme: HTTPS}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 5
      # The pod leaves the Services before its router closes.
      lifecycle: {preStop: {exec: {command: [sleep, '3']}}}
      resources: {{ toJson .Values.resources }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/matriarch}
        - {name: member, mountPath: /etc/matriarch/matriarch.yml, subPathExpr: $(POD_NAME).yml, readOnly: true}
        - {name: shared, mountPath: /etc/matriarch/conf.d, readOnly: true}
        - {name: sockets, mountPath: /run/postgresql}
        - {name: shm, mountPath: /dev/shm}
        {{- include "matriarch.secretMounts" $secrets | nindent 8 }}
    {{- range .Values.extraContainers }}
    - {{ toJson . }}
    {{- end }}
  volumes:
    - {name: member, configMap: {name: {{ $name }}-members, defaultMode: 288}}
    - name: shared
      projected:
        defaultMode: 288
        sources:
          - configMap: {name: {{ $name }}}
          - downwardAPI: {items: [{path: tags.yml, fieldRef: {fieldPath: "metadata.annotations['matriarch/tags']"}}]}
    - {name: sockets, emptyDir: {}}
    - {name: shm, emptyDir: {medium: Memory, sizeLimit: {{ .Values.shmSize }}}}
    {{- include "matriarch.secretVolumes" $secrets | nindent 4 }}
    {{- range .Values.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
{{- end }}
{{- end }}

{{- /* Changes whenever the members' pods are replaced. */}}
{{- define "matriarch.revision" -}}
r{{ include "matriarch.memberPod" (dict "chart" . "revision" "") | sha256sum | trunc 7 }}
{{- end }}

{{- /* The pod of a hook or the test. Takes the chart's context, the script, its library, variables and Secrets. */}}
{{- define "matriarch.scriptPod" -}}
{{ include "matriarch.pod" .chart }}
restartPolicy: Never
{{- with (.chart.Values.affinity).nodeAffinity }}
affinity: {nodeAffinity: {{ toJson . }}}
{{- end }}
containers:
  - name: {{ .script }}
    {{- include "matriarch.container" .chart | nindent 4 }}
    command:
      - bash
      - -c
      - |
        {{- range list "common" .library .script | compact }}
        {{- $.chart.Files.Get (printf "scripts/%s.sh" .) | trim | nindent 8 }}
        {{- end }}
    env:
      - {name: NAME, value: {{ include "matriarch.name" .chart }}}
      - {name: DOMAIN, value: {{ include "matriarch.domain" .chart }}}
      - {name: MEMBERS, value: {{ int .chart.Values.members | quote }}}
      - {name: CLIENT_FILE, value: {{ include "matriarch.clientFile" .chart | quote }}}
      {{- range $variable, $value := .variables }}
      {{- /* Kubernetes would expand $(NAME), and turn $$ into $. */}}
      - {name: {{ $variable }}, value: {{ toString $value | replace "$" "$$" | quote }}}
      {{- end }}
    resources: {{ toJson .chart.Values.jobResources }}
    volumeMounts: {{- include "matriarch.secretMounts" .secrets | nindent 6 }}
volumes: {{- include "matriarch.secretVolumes" .secrets | nindent 2 }}
{{- end }}
