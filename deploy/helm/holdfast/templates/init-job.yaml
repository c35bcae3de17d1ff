{{/*
This is an ordinary Job rather than a hook. With --wait, and in Argo CD, a post-install hook runs only after the pods
are ready, but the pods are not ready until the Job has run. A Job is immutable, so its name contains a hash of its pod.
*/}}
{{- define "holdfast.initPod" -}}
metadata:
  labels: {{- merge (include "holdfast.releaseLabels" . | fromYaml) (dict "app.kubernetes.io/component" "init") (.Values.podLabels | default dict) | toYaml | nindent 4 }}
  {{- with .Values.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "holdfast.podFields" . | nindent 2 }}
  restartPolicy: OnFailure
  {{- with .Values.nodeAffinity }}
  affinity:
    nodeAffinity: {{- toYaml . | nindent 6 }}
  {{- end }}
  containers:
    - name: init
      image: {{ include "holdfast.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args: [init, --if-needed]
      env:
        - name: HOLDFAST_SEEDS
          value: {{ include "holdfast.seeds" . }}
        - { name: HOLDFAST_JOIN_SECRET_FILE, value: /run/holdfast/join-secret }
      resources: {{- toYaml .Values.init.resources | nindent 8 }}
      securityContext: {{- toYaml .Values.securityContext | nindent 8 }}
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - { name: secrets, mountPath: /run/holdfast, readOnly: true }
  volumes:
    - name: secrets
      projected:
        defaultMode: 288
        sources:
          - {{ include "holdfast.joinSecretSource" . | indent 12 | trim }}
{{- end }}
{{- $isNeeded := and .Values.init.enabled (ne (include "holdfast.isClusterCreated" .) "true") }}
{{- if and $isNeeded (not .Values.maintenanceMode) (gt (int .Values.replicaCount) 0) }}
{{- $pod := include "holdfast.initPod" . }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "holdfast.fullname" . }}-init-{{ sha256sum $pod | trunc 8 }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
    app.kubernetes.io/component: init
spec:
  # The pods may wait a long time for their volumes or their image.
  backoffLimit: 1000
  template: {{- $pod | nindent 4 }}
{{- end }}
