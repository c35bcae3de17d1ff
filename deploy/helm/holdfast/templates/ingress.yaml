{{- if .Values.ingress.enabled }}
{{- $name := include "holdfast.fullname" . }}
{{- $portByHost := dict .Values.ingress.host "http" }}
{{- with .Values.ingress.s3Host }}
{{- $_ := set $portByHost . "s3" }}
{{- if $.Values.ingress.s3Wildcard }}
{{- $_ := set $portByHost (printf "*.%s" .) "s3" }}
{{- end }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  {{- with .Values.ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- if .Values.ingress.tls.enabled }}
  tls:
    - hosts: {{ keys $portByHost | sortAlpha | toJson }}
      secretName: {{ .Values.ingress.tls.secretName | default (printf "%s-tls" $name) | quote }}
  {{- end }}
  rules:
    {{- range $host, $port := $portByHost }}
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ $name }}, port: { name: {{ $port }} } }
    {{- end }}
{{- end }}
