{{- $monitor := .Values.metrics.serviceMonitor }}
{{- if $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "holdfast.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- merge (include "holdfast.labels" . | fromYaml) $monitor.labels | toYaml | nindent 4 }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "holdfast.releaseLabels" . | nindent 6 }}
      app.kubernetes.io/component: peers
  endpoints:
    - port: health
      path: /metrics
      interval: {{ $monitor.interval }}
    {{- with $monitor.tokenSecret }}
    - port: http
      path: /api/v1/metrics
      interval: {{ $monitor.interval }}
      authorization:
        credentials: { name: {{ quote . }}, key: {{ quote $monitor.tokenKey }} }
    {{- end }}
{{- end }}
