{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "holdfast.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "holdfast.machineLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The machines and the init Job may use every port.
    - from:
        - podSelector:
            matchLabels: {{- include "holdfast.releaseLabels" . | nindent 14 }}
    - ports:
        - port: http
        {{- if .Values.s3.enabled }}
        - port: s3
        {{- end }}
      {{- with .Values.networkPolicy.clientsFrom }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports:
        - port: health
        {{- /* With an empty list, this rule would open the web app to everyone. */}}
        {{- if and .Values.metrics.serviceMonitor.tokenSecret .Values.networkPolicy.metricsFrom }}
        - port: http
        {{- end }}
      {{- with .Values.networkPolicy.metricsFrom }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
