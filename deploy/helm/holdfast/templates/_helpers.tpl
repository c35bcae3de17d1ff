{{/* The name of the StatefulSet. It is short enough for the suffixes that the chart and Kubernetes add. */}}
{{- define "holdfast.fullname" -}}
{{- $name := ternary .Release.Name (printf "%s-holdfast" .Release.Name) (contains "holdfast" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | replace "." "-" | trunc 48 | trimSuffix "-" -}}
{{- end }}

{{/* The labels that all pods of this release have. Selectors are immutable, so these must never change. */}}
{{- define "holdfast.releaseLabels" -}}
app.kubernetes.io/name: holdfast
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The labels that select the machines, but not the pod of the init Job. */}}
{{- define "holdfast.machineLabels" -}}
{{ include "holdfast.releaseLabels" . }}
app.kubernetes.io/component: machine
{{- end }}

{{- define "holdfast.labels" -}}
{{ include "holdfast.releaseLabels" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-" }}
{{- end }}

{{- define "holdfast.image" -}}
{{- $repository := required "Set image.repository to the Holdfast image in your registry. See docs/administration/run-on-kubernetes.md." .Values.image.repository -}}
{{- if .Values.image.digest -}}
{{ $repository }}@{{ .Values.image.digest }}
{{- else -}}
{{ $repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end -}}
{{- end }}

{{/* The DNS domain in which each pod has a name that survives its restarts. */}}
{{- define "holdfast.peerDomain" -}}
{{ include "holdfast.fullname" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The DNS names of the first three pods. Further pods are not seeds, so adding them restarts no other pod. */}}
{{- define "holdfast.seeds" -}}
{{- $names := list -}}
{{- range until (int (min 3 (.Values.replicaCount | default 3))) -}}
{{- $names = append $names (printf "%s-%d.%s" (include "holdfast.fullname" $) . (include "holdfast.peerDomain" $)) -}}
{{- end -}}
{{- join "," $names -}}
{{- end }}

{{/*
Returns "true" if the init Job of this release has ever succeeded. Later upgrades then leave the Job out, because it
would create a new cluster if the first three pods had lost their volumes. The StatefulSet remembers the answer.
*/}}
{{- define "holdfast.isClusterCreated" -}}
{{- $name := include "holdfast.fullname" . -}}
{{- $isCreated := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "metadata" "annotations" "holdfast/cluster-created" "false" -}}
{{- range lookup "batch/v1" "Job" .Release.Namespace "" | dig "items" list -}}
{{- if and (regexMatch (printf "^%s-init-[0-9a-f]{8}$" $name) .metadata.name) (dig "status" "succeeded" 0 .) -}}
{{- $isCreated = "true" -}}
{{- end -}}
{{- end -}}
{{- $isCreated -}}
{{- end }}

{{/* The URL of a host name of the Ingress. It takes a list of the root context and the host name. */}}
{{- define "holdfast.ingressUrl" -}}
{{ ternary "https" "http" (first .).Values.ingress.tls.enabled }}://{{ last . }}
{{- end }}

{{- define "holdfast.joinSecretName" -}}
{{ .Values.joinSecret.existingSecret | default (printf "%s-join" (include "holdfast.fullname" .)) }}
{{- end }}

{{/* The source of a projected volume that provides the join secret. */}}
{{- define "holdfast.joinSecretSource" -}}
secret:
  name: {{ include "holdfast.joinSecretName" . }}
  items: [{ key: {{ .Values.joinSecret.key | quote }}, path: join-secret }]
{{- end }}

{{/*
The value of a setting as Holdfast reads it. It takes a list of the name and the value. YAML turns the unquoted words
off, yes and no into booleans, so they are turned back. Without toJson, Helm would write a large number as 4e+09.
*/}}
{{- define "holdfast.settingText" -}}
{{- $words := dict "https=false" "off" "ocr=false" "off" "mcp=true" "on" "mcp=false" "off" "master=true" "yes" "master=false" "no" -}}
{{- $value := last . -}}
{{- if kindIs "slice" $value -}}
{{ join "," $value }}
{{- else if kindIs "string" $value -}}
{{ $value }}
{{- else -}}
{{ get $words (printf "%s=%v" (first .) $value) | default (toJson $value) }}
{{- end -}}
{{- end }}

{{/* The fields that the pods of the machines and of the init Job have in common. */}}
{{- define "holdfast.podFields" -}}
automountServiceAccountToken: false
# A Service named "holdfast" would otherwise set HOLDFAST_PORT to a URL.
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $field := list "imagePullSecrets" "serviceAccountName" "priorityClassName" "nodeSelector" "tolerations" }}
{{- with get $.Values $field }}
{{ $field }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}
