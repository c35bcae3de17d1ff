{{- $name := include "holdfast.fullname" . }}
# The Service for users and their apps.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  selector: {{- include "holdfast.machineLabels" . | nindent 4 }}
  ports:
    - { name: http, port: {{ .Values.service.port }}, targetPort: http }
    {{- if .Values.s3.enabled }}
    - { name: s3, port: {{ .Values.s3.port }}, targetPort: s3 }
    {{- end }}
---
# This Service gives each pod a DNS name. The machines must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-peers
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
    app.kubernetes.io/component: peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "holdfast.machineLabels" . | nindent 4 }}
  ports:
    - { name: http, port: 8080, targetPort: http }
    - { name: seeds, port: 7300, targetPort: seeds }
    - { name: health, port: 7400, targetPort: health }
