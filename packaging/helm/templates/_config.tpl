{{- /* The keys of one login. Takes the values and the key of the Secret. */}}
{{- define "matriarch.login" -}}
password_file: /etc/matriarch/passwords/{{ .key }}
{{- if .values.passwords.nextSecret }}
next_password_file: /etc/matriarch/next-passwords/{{ .key }}
{{- end }}
{{- if .values.passwords.previousSecret }}
previous_password_file: /etc/matriarch/previous-passwords/{{ .key }}
{{- end }}
{{- end }}

{{- /* What members and hooks need to reach the cluster. */}}
{{- define "matriarch.access" -}}
scope: {{ .Release.Name | quote }}
raft:
  group: {{ .Release.Namespace }}/{{ .Release.Name }}
  certfile: /etc/matriarch/raft/tls.crt
  keyfile: /etc/matriarch/raft/tls.key
  cafile: /etc/matriarch/raft/ca.crt
ctl:
  certfile: /etc/matriarch/tls/tls.crt
  keyfile: /etc/matriarch/tls/tls.key
  cacert: /etc/matriarch/tls/ca.crt
{{- end }}

{{- /* The file of the hooks, which run no peer. */}}
{{- define "matriarch.clientFile" -}}
{{- $file := include "matriarch.access" . | fromYaml }}
{{- $peers := list }}
{{- range until (int .Values.members) }}
{{- $peers = append $peers (printf "%s-%d.%s:2380" (include "matriarch.name" $) . (include "matriarch.domain" $)) }}
{{- end }}
{{- $_ := set $file.raft "partner_addrs" $peers }}
{{- $login := dict "username" "matriarch" "password_file" "/etc/matriarch/passwords/restapi" }}
{{- $_ = set $file.ctl "authentication" $login }}
{{- toYaml $file }}
{{- end }}

{{- /* What all members share. A change replaces the pods. */}}
{{- define "matriarch.sharedFile" -}}
{{ include "matriarch.access" . }}
etcd_adapter: 'off'
watchdog: {mode: 'off'}
restapi:
  listen: '*:8008'
  certfile: /etc/matriarch/tls/tls.crt
  keyfile: /etc/matriarch/tls/tls.key
  cafile: /etc/matriarch/tls/ca.crt
  verify_client: optional
  authenticate_reads: true
  authentication:
    username: matriarch
    {{- include "matriarch.login" (dict "values" .Values "key" "restapi") | nindent 4 }}
router:
  listen: '*:5000'
  replicas: '*:5001'
  allow: [0.0.0.0/0, '::/0']
  fallback_to_primary: true
postgresql:
  listen: '*:5432'
  data_dir: /var/lib/matriarch/main
  authentication:
    {{- range $key, $role := dict "superuser" "postgres" "replication" "replicator" "rewind" "rewinder" }}
    {{ $key }}:
      username: {{ $role }}
      {{- include "matriarch.login" (dict "values" $.Values "key" $key) | nindent 6 }}
    {{- end }}
  parameters:
    ssl: 'on'
    ssl_cert_file: /etc/matriarch/tls/tls.crt
    ssl_key_file: /etc/matriarch/tls/tls.key
{{- if .Values.backup.s3.bucket }}
backup:
  passphrase_file: /etc/matriarch/passphrase/passphrase
  s3: {key_file: /etc/matriarch/s3/key, secret_file: /etc/matriarch/s3/secret}
{{- end }}
{{- end }}

{{- /* A repository and its options. Takes the section of the values, the default path and the mount of the CA. */}}
{{- define "matriarch.repository" -}}
{{- $s3 := pick .section.s3 "endpoint" "region" "bucket" }}
{{- $_ := set $s3 "path" (.section.s3.path | default .path) -}}
repository: {{ dict "s3" $s3 | toJson }}
{{- $options := deepCopy .section.options }}
{{- if .section.s3.caSecret }}
{{- $_ = set $options "repo1-storage-ca-file" (printf "/etc/matriarch/%s/ca.crt" .ca) }}
{{- end }}
{{- with $options }}
options: {{ toJson . }}
{{- end }}
{{- end }}

{{- /* The keys of the dynamic configuration that the chart owns. */}}
{{- define "matriarch.dynamic" -}}
synchronous_mode: {{ .Values.synchronousMode | quote }}
synchronous_mode_strict: {{ .Values.synchronousModeStrict }}
{{- with .Values.leaderLease }}
leader_lease: {{ toJson . }}
{{- end }}
{{- with .Values.maxLeaderLease }}
max_leader_lease: {{ toJson . }}
{{- end }}
postgresql:
  parameters: {{ toJson .Values.postgresql.parameters }}
  pg_hba:
    - local all all peer
    - local replication all peer
    - host all all 127.0.0.1/32 scram-sha-256
    - host all all ::1/128 scram-sha-256
    - hostssl replication replicator all scram-sha-256
    - hostssl all postgres,rewinder all scram-sha-256
    {{- range .Values.postgresql.pgHba }}
    - {{ quote . }}
    {{- end }}
{{- if .Values.backup.s3.bucket }}
backup:
  {{- $path := printf "/%s/%s" .Release.Namespace .Release.Name }}
  {{- include "matriarch.repository" (dict "section" .Values.backup "path" $path "ca" "s3-ca") | nindent 2 }}
  {{- range $key, $value := pick .Values.backup "full" "incremental" "keep" "test" }}
  {{- if $value }}
  {{ $key }}: {{ quote $value }}
  {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "matriarch.bootstrapFile" -}}
{{- $dcs := include "matriarch.dynamic" . | fromYaml }}
{{- $_ := set $dcs "manage_synchronized_standby_slots" true }}
{{- $_ = set $dcs.postgresql "use_pg_rewind" true -}}
bootstrap:
  dcs: {{- toYaml $dcs | nindent 4 }}
  {{- with .Values.cloneFrom }}
  {{- if .scope }}
  from_backup:
    scope: {{ quote .scope }}
    target: {{ quote .target }}
    {{- include "matriarch.repository" (dict "section" . "path" "" "ca" "source-s3-ca") | nindent 4 }}
    s3: {key_file: /etc/matriarch/source-s3/key, secret_file: /etc/matriarch/source-s3/secret}
    {{- if .passphraseSecret }}
    passphrase_file: /etc/matriarch/source-passphrase/passphrase
    {{- end }}
  {{- else }}
  initdb: [{encoding: UTF8}, {locale: C.UTF-8}, data-checksums, {auth-local: peer}, {auth-host: scram-sha-256}]
  {{- end }}
  {{- end }}
{{- end }}
