{{- if not .Values.joinSecret.existingSecret }}
{{- $name := include "holdfast.joinSecretName" . }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace $name | dig "data" .Values.joinSecret.key "" }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  annotations:
    # The secret outlives the release, as the volumes do.
    helm.sh/resource-policy: keep
type: Opaque
data:
  {{ .Values.joinSecret.key }}: {{ $stored | default (randBytes 32 | sha256sum | b64enc) | quote }}
{{- end }}
