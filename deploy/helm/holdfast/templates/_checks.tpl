{{/* Refuses combinations of values that values.schema.json cannot explain clearly. */}}
{{- define "holdfast.checkValues" -}}
{{- $managed := list "data" "name" "port" "s3-port" "base-port" "health-port" "advertise-host" "seeds" "join" "join-secret-file" "masters" "gateway" "stop-delay-seconds" "stop-grace-seconds" -}}
{{- $settings := .Values.settings | default dict -}}
{{- $secretFiles := .Values.secretFiles | default dict -}}
{{- range $name := concat (keys $settings) (keys $secretFiles) -}}
{{- if has $name $managed -}}
{{- fail (printf "The chart manages the setting %s. Remove it from settings and secretFiles." $name) -}}
{{- else if and (has $name (list "restore" "restore-key-file")) (not (hasPrefix "s3://" (toString (get $settings "restore")))) -}}
{{- fail (printf "The setting %s would apply to every pod at every start, which is safe only for an off-site backup in S3. To restore a metadata backup, see docs/administration/maintain-on-kubernetes.md." $name) -}}
{{- else if has $name (list "new-backup-key" "recover-account") -}}
{{- fail (printf "The setting %s would apply to every pod at every start. See \"Start a pod once with a recovery flag\" in docs/administration/maintain-on-kubernetes.md." $name) -}}
{{- else if and (hasKey $settings $name) (hasKey $secretFiles $name) -}}
{{- fail (printf "%s is in both settings and secretFiles. Remove one of them." $name) -}}
{{- end -}}
{{- end -}}
{{- if not (regexMatch "^[a-z]" (include "holdfast.fullname" .)) -}}
{{- fail "The names of Kubernetes Services must start with a letter. Choose another name for the release, or set fullnameOverride." -}}
{{- end -}}
{{- if ne (empty .Values.admin.email) (empty .Values.admin.existingSecret) -}}
{{- fail "Set both admin.email and admin.existingSecret, or neither of them." -}}
{{- end -}}
{{- if and .Values.ingress.enabled (not .Values.ingress.host) -}}
{{- fail "Set ingress.host to the host name of the web app, such as drive.example.org." -}}
{{- end -}}
{{- if and .Values.ingress.enabled .Values.ingress.s3Host (eq .Values.ingress.host .Values.ingress.s3Host) -}}
{{- fail "S3 needs its own host name. Set ingress.s3Host to a name that differs from ingress.host." -}}
{{- end -}}
{{- if and .Values.ingress.enabled .Values.ingress.s3Host (not .Values.s3.enabled) -}}
{{- fail "ingress.s3Host is set, but S3 is turned off. Remove the host name, or set s3.enabled to true." -}}
{{- end -}}
{{- end }}

{{/*
Refuses an upgrade that changes the volumes. Kubernetes would refuse it too, but without advice, and only after Helm has
changed the other resources.
*/}}
{{- define "holdfast.checkPersistence" -}}
{{- $name := include "holdfast.fullname" . -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "metadata" "annotations" "holdfast/persistence" "" -}}
{{- if and $installed (ne $installed (toJson .Values.persistence)) -}}
{{- fail (printf "Kubernetes cannot change the volumes of the StatefulSet %s, so nothing was changed. Keep persistence at %s, or follow \"Enlarge the volumes\" in docs/administration/maintain-on-kubernetes.md." $name $installed) -}}
{{- end -}}
{{- end }}
