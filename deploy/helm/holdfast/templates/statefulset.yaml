{{- include "holdfast.checkValues" . }}
{{- include "holdfast.checkPersistence" . }}
{{- $name := include "holdfast.fullname" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  annotations:
    holdfast/persistence: {{ toJson .Values.persistence | quote }}
    holdfast/cluster-created: {{ include "holdfast.isClusterCreated" . | quote }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ $name }}-peers
  # No pod is ready until most masters are running, so the pods must start together. Restarts still go one at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: {{- include "holdfast.machineLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "holdfast.machineLabels" . | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 8 }}
      {{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/port" "7400" "prometheus.io/path" "/metrics" }}
      {{- with merge (dict) (.Values.podAnnotations | default dict) (ternary $scrape (dict) .Values.metrics.annotations) }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "holdfast.podFields" . | nindent 6 }}
      {{- $stopSeconds := add .Values.stopDelaySeconds .Values.stopGraceSeconds 25 }}
      terminationGracePeriodSeconds: {{ ternary 1 $stopSeconds .Values.maintenanceMode }}
      {{- if or .Values.nodeAffinity (ne .Values.podAntiAffinity "none") }}
      affinity:
        {{- with .Values.nodeAffinity }}
        nodeAffinity: {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- $selector := dict "matchLabels" (include "holdfast.machineLabels" . | fromYaml) }}
        {{- $term := dict "topologyKey" .Values.podAntiAffinityTopologyKey "labelSelector" $selector }}
        {{- if eq .Values.podAntiAffinity "required" }}
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: {{- list $term | toYaml | nindent 12 }}
        {{- else if eq .Values.podAntiAffinity "preferred" }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{- toYaml $term | nindent 16 }}
        {{- end }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: holdfast
          image: {{ include "holdfast.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- if .Values.maintenanceMode }}
          command: [sleep, infinity]
          {{- else }}
          # The file /data/start-once holds recovery flags for the next start of this pod only.
          command:
            - sh
            - -efc
            - |
              flags=
              if [ -f /data/start-once ]; then
                flags=`cat /data/start-once`
                rm /data/start-once
              fi
              exec holdfast "$@" $flags
            - holdfast
          # These are flags rather than environment variables, so that a misspelt setting is reported.
          args:
            - start
            {{- range $setting, $value := .Values.settings }}
            - {{ printf "--%s=%s" $setting (include "holdfast.settingText" (list $setting $value)) | quote }}
            {{- end }}
            {{- range $setting, $_ := .Values.secretFiles }}
            - --{{ $setting }}=/run/holdfast/{{ $setting }}
            {{- end }}
          # /healthz only checks this process. Restarting a pod would not help a cluster that has no leader.
          startupProbe:
            httpGet: { path: /healthz, port: health }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet: { path: /healthz, port: health }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # /readyz succeeds once the next machine can be stopped safely.
          readinessProbe:
            httpGet: { path: /readyz, port: health }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          {{- end }}
          env:
            - name: HOLDFAST_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: HOLDFAST_ADVERTISE_HOST
              value: $(HOLDFAST_NAME).{{ include "holdfast.peerDomain" . }}
            - name: HOLDFAST_SEEDS
              value: {{ include "holdfast.seeds" . }}
            - { name: HOLDFAST_JOIN_SECRET_FILE, value: /run/holdfast/join-secret }
            - { name: HOLDFAST_DATA, value: /data }
            - { name: HOLDFAST_HOST, value: 0.0.0.0 }
            - { name: HOLDFAST_PORT, value: "8080" }
            - { name: HOLDFAST_S3_PORT, value: {{ ternary "9000" "0" .Values.s3.enabled | quote }} }
            - { name: HOLDFAST_HEALTH_PORT, value: "7400" }
            # The Service sends requests to every pod.
            - { name: HOLDFAST_GATEWAY, value: "yes" }
            - { name: HOLDFAST_STOP_DELAY_SECONDS, value: {{ .Values.stopDelaySeconds | quote }} }
            - { name: HOLDFAST_STOP_GRACE_SECONDS, value: {{ .Values.stopGraceSeconds | quote }} }
            # `holdfast login` stores its session here when you run it with kubectl exec.
            - { name: HOME, value: /tmp }
            {{- if .Values.ingress.enabled }}
            - name: HOLDFAST_PUBLIC_URL
              value: {{ include "holdfast.ingressUrl" (list . .Values.ingress.host) }}
            {{- with .Values.ingress.s3Host }}
            - name: HOLDFAST_S3_PUBLIC_URL
              value: {{ include "holdfast.ingressUrl" (list $ .) }}
            {{- end }}
            {{- end }}
            {{- with .Values.admin.email }}
            - { name: DFS_DEFAULT_USER_EMAIL, value: {{ quote . }} }
            - { name: DFS_DEFAULT_USER_PASSWORD_FILE, value: /run/holdfast/admin-password }
            {{- end }}
            {{- with .Values.tracing.endpoint }}
            - { name: OTEL_EXPORTER_OTLP_ENDPOINT, value: {{ quote . }} }
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - { name: http, containerPort: 8080 }
            {{- if .Values.s3.enabled }}
            - { name: s3, containerPort: 9000 }
            {{- end }}
            - { name: seeds, containerPort: 7300 }
            - { name: health, containerPort: 7400 }
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: {{- toYaml .Values.securityContext | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secrets, mountPath: /run/holdfast, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: secrets
          projected:
            # The mode is 0440.
            defaultMode: 288
            sources:
              - {{ include "holdfast.joinSecretSource" . | indent 16 | trim }}
              {{- with .Values.admin.existingSecret }}
              - secret:
                  name: {{ quote . }}
                  items: [{ key: {{ quote $.Values.admin.key }}, path: admin-password }]
              {{- end }}
              {{- range $setting, $source := .Values.secretFiles }}
              - secret:
                  name: {{ quote $source.secretName }}
                  items: [{ key: {{ quote $source.key }}, path: {{ $setting }} }]
              {{- end }}
        - name: tmp
          emptyDir: {}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  # This part is immutable, so it has no label that changes with the version.
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: {{ toJson .Values.persistence.accessModes }}
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
