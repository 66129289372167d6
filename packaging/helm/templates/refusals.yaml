{{- /* Renders nothing. Refuses the values and changes that the schema cannot judge. */}}
{{- if include "matriarch.enabled" . }}
{{- $name := include "matriarch.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $members := int .Values.members }}
{{- $secrets := include "matriarch.secrets" . | fromYaml }}

{{- if not (regexMatch "^[a-z][-a-z0-9]{0,41}$" .Release.Name) }}
{{- fail "The release's name is part of host names. Begin with a letter; use at most 42 characters and no dot." }}
{{- end }}
{{- if and .Values.synchronousModeStrict (eq $members 1) }}
{{- fail "synchronousModeStrict: a single member could never commit. Raise members, or turn it off." }}
{{- end }}
{{- if and .Values.passwords.nextSecret .Values.passwords.previousSecret }}
{{- fail "passwords: nextSecret and previousSecret belong to different steps of a rotation. Set only one." }}
{{- end }}
{{- range $section, $keys := dict "backup" (list) "cloneFrom" (list "path") }}
{{- $values := get $.Values $section }}
{{- if or $values.scope $values.s3.bucket $values.s3.endpoint }}
{{- range concat (list "endpoint" "region" "bucket" "existingSecret") $keys }}
{{- $_ := required (printf "%s.s3.%s is missing. Set it, or remove %s." $section . $section) (get $values.s3 .) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and .Values.cloneFrom.s3.bucket (not .Values.cloneFrom.scope) }}
{{- fail "cloneFrom.scope is missing. Set it to the source's release." }}
{{- end }}
{{- if and .Values.cloneFrom.scope (eq .Values.cloneFrom.s3.bucket .Values.backup.s3.bucket) }}
{{- $path := .Values.backup.s3.path | default (printf "/%s/%s" $namespace .Release.Name) }}
{{- if eq (clean $path) (clean .Values.cloneFrom.s3.path) }}
{{- fail "backup.s3.path: this is the repository of cloneFrom, to which a clone must not write. Choose another path." }}
{{- end }}
{{- end }}

{{- if not .Values.app.existingSecret }}
{{- with (lookup "v1" "Secret" $namespace $secrets.app).data }}
{{- if or (ne (b64dec .username) $.Values.app.user) (ne (b64dec .dbname) $.Values.app.database) }}
{{- fail (print "app: the Secret " $secrets.app " is for the user " (b64dec .username) " and the database "
  (b64dec .dbname) ". Keep these, or delete the Secret to get a further user or database.") }}
{{- end }}
{{- end }}
{{- end }}

{{- with lookup "apps/v1" "StatefulSet" $namespace $name }}
{{- $claim := (first .spec.volumeClaimTemplates).spec }}
{{- $size := get .metadata.annotations "matriarch/size" | default $claim.resources.requests.storage }}
{{- if or (ne $size $.Values.storage.size) (ne ($claim.storageClassName | default "") $.Values.storage.className) }}
{{- fail (print "storage: Kubernetes cannot change the volumes of a StatefulSet, which have the size " $size
  ". Resize each PersistentVolumeClaim, run 'kubectl delete statefulset " $name " --cascade=orphan', and repeat.") }}
{{- end }}
{{- end }}

{{- $volumes := include "matriarch.volumes" . | trim | splitList " " | compact }}
{{- with ((lookup "v1" "ConfigMap" $namespace $name).metadata).annotations }}
{{- $before := get . "matriarch/members" | int }}
{{- $majority := add1 (div $before 2) }}
{{- if lt $members $majority }}
{{- fail (printf "members: %d of the present %d are no majority. Go no lower than %d in one upgrade."
  $members $before $majority) }}
{{- end }}
{{- range $volumes }}
{{- if and (ge (int .) $before) (lt (int .) $members) }}
{{- fail (printf "members: a removed member's volume cannot rejoin. Run 'kubectl delete pvc data-%s-%s'." $name .) }}
{{- end }}
{{- end }}
{{- if ne (get . "matriarch/domain") $.Values.clusterDomain }}
{{- fail (print "clusterDomain is part of the members' addresses. Keep " (get . "matriarch/domain") ".") }}
{{- end }}

{{- $present := get . "matriarch/passwords" }}
{{- $data := (lookup "v1" "Secret" $namespace $secrets.passwords).data }}
{{- if not (or (has $secrets.passwords (list $present (get . "matriarch/next-passwords")))
  (and $data (deepEqual $data (lookup "v1" "Secret" $namespace $present).data))) }}
{{- fail (print "passwords.existingSecret: the members use the passwords of " $present
  ". To change them, first upgrade with passwords.nextSecret=" $secrets.passwords ".") }}
{{- end }}

{{- $present = get . "matriarch/app" }}
{{- if and $present (ne $present $secrets.app) (not $.Values.app.existingSecret) }}
{{- fail (print "app.existingSecret: the application uses the password of " $present ". Keep that, or name another.") }}
{{- end }}

{{- $annotations := . }}
{{- range $key, $value := dict "tls" "existingSecret" "raft" "raftExistingSecret" }}
{{- $present = get $annotations (print "matriarch/" $key) }}
{{- if and $present (ne $present (get $secrets $key)) }}
{{- $old := get ((lookup "v1" "Secret" $namespace $present).data | default dict) "ca.crt" }}
{{- $new := get ((lookup "v1" "Secret" $namespace (get $secrets $key)).data | default dict) "ca.crt" }}
{{- if or (not $new) (and $old (ne $old $new)) }}
{{- fail (print "tls." $value ": the members trust the CA of " $present ". Name a Secret with the same ca.crt.") }}
{{- end }}
{{- end }}
{{- end }}

{{- $present = get . "matriarch/passphrase" }}
{{- if and $present $.Values.backup.s3.bucket (ne $present $secrets.passphrase) }}
{{- $old := ((lookup "v1" "Secret" $namespace $present).data).passphrase }}
{{- if and $old (ne $old (((lookup "v1" "Secret" $namespace $secrets.passphrase).data).passphrase | default "")) }}
{{- fail (print "backup.passphraseSecret: a repository's passphrase cannot change. Keep that of " $present ".") }}
{{- end }}
{{- end }}

{{- else }}
{{- range $volumes }}
{{- if ge (int .) $members }}
{{- fail (print "members: the volume data-" $name "-" . " is of a further member. Install with as many members as "
  "before. If that member was removed, delete its PersistentVolumeClaim.") }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
