# docs/administration/run-on-kubernetes.md explains how to use this chart.

# The number of machines. Each machine is one pod with one volume. With three or more, any one of them can fail.
# Before you lower this number, follow "Remove a machine" in docs/administration/maintain-on-kubernetes.md.
replicaCount: 3

image:
  # Build the image and push it to your own registry. There is no default, because no public image exists.
  repository: ""
  # The default is the chart's appVersion.
  tag: ""
  # A digest such as sha256:..., which takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Any setting of docs/reference/settings.md, under the name of its flag. For example:
#   smtp-host: mail.example.org
#   ldap-url: ldaps://dc1.example.org
#   trusted-proxies: [10.244.0.0/16]
settings: {}

# Settings that name a file. Each file is mounted from a key of an existing Secret. For example:
#   smtp-password-file: { secretName: mail, key: password }
#   ldap-password-file: { secretName: ldap, key: password }
secretFiles: {}

# The secret with which machines join the cluster. Anyone who knows it and can reach the pods can read all files.
joinSecret:
  # If this is empty, the chart generates a Secret, and keeps it when you upgrade or uninstall.
  # Set it if you use Argo CD or `helm template`, because they would generate a different secret every time.
  existingSecret: ""
  key: join-secret

# The first administrator, who is created whenever a pod starts and the account does not exist.
# If `email` is empty, the pods print a setup link instead.
admin:
  email: ""
  # The Secret that contains the password.
  existingSecret: ""
  key: password

# The Job that creates the cluster. It changes nothing if the cluster already exists, and Helm leaves it out of upgrades
# once it has succeeded.
init:
  enabled: true
  resources:
    requests: { cpu: 50m, memory: 128Mi }
    limits: { memory: 256Mi }

# Keeps the pods running with their volumes, but without Holdfast, so that you can run recovery commands in them.
maintenanceMode: false

# The volume of each machine. Volumes are kept when you uninstall the chart or lower replicaCount.
persistence:
  size: 100Gi
  # If this is empty, the default storage class is used. Choose local or block storage rather than NFS.
  storageClass: ""
  accessModes: [ReadWriteOnce]

resources:
  requests: { cpu: 500m, memory: 2Gi }
  limits: { memory: 2Gi }

service:
  type: ClusterIP
  port: 8080
  annotations: {}
  # With the type LoadBalancer or NodePort, "Local" lets Holdfast see the IP addresses of its clients.
  externalTrafficPolicy: ""

s3:
  enabled: true
  # The port of the Service.
  port: 9000

ingress:
  enabled: false
  className: ""
  # The host name of the web app, WebDAV and the command line.
  host: ""
  # The host name of the S3 API. If it is empty, the Ingress does not serve S3.
  s3Host: ""
  # Also serves BUCKET.s3Host, which needs a wildcard DNS record and certificate.
  s3Wildcard: false
  tls:
    enabled: true
    # The Secret with the certificate for all host names. The default is the name of the release followed by -tls.
    secretName: ""
  # The default annotations let ingress-nginx stream large uploads and downloads.
  annotations:
    nginx.ingress.kubernetes.io/proxy-body-size: "0"
    nginx.ingress.kubernetes.io/proxy-request-buffering: "off"
    nginx.ingress.kubernetes.io/proxy-buffering: "off"
    nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"
    nginx.ingress.kubernetes.io/proxy-send-timeout: "3600"

# Lets `kubectl drain` and cluster upgrades stop only one machine at a time.
podDisruptionBudget:
  enabled: true

# Keeps the machines on different Kubernetes nodes. A pod stays Pending until it has a node of its own. On a test
# cluster with too few nodes, use "preferred", which shares a node if there is no other way. "none" turns the rule off.
podAntiAffinity: required
podAntiAffinityTopologyKey: kubernetes.io/hostname

metrics:
  # Adds the prometheus.io annotations to the pods.
  annotations: true
  # Creates a ServiceMonitor, which requires the Prometheus Operator.
  serviceMonitor:
    enabled: false
    interval: 30s
    labels: {}
    # A Secret with the output of `holdfast admin metrics-token`. It adds the metrics of the whole cluster, which
    # Holdfast's dashboard and alerts use.
    tokenSecret: ""
    tokenKey: token

tracing:
  # The OTLP/HTTP endpoint of an OpenTelemetry collector, such as http://collector.monitoring:4318.
  endpoint: ""

# Lets only Holdfast's own pods reach the ports that the machines use among themselves.
networkPolicy:
  enabled: true
  # The peers that may reach the web app and S3. An empty list allows everyone.
  clientsFrom: []
  # The peers that may read the metrics. An empty list allows everyone.
  metricsFrom: []

# These two contexts meet the "restricted" Pod Security Standard. Holdfast works with any user id.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 7300
  runAsGroup: 7300
  fsGroup: 7300
  # Otherwise Kubernetes would visit every file at every start, and make the keys readable by the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }

# When a pod stops, it accepts new requests for stopDelaySeconds, while Kubernetes removes it from the Service.
# Requests that are still running then get stopGraceSeconds to finish.
stopDelaySeconds: 5
stopGraceSeconds: 30

# The DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local
# The name of the StatefulSet and the prefix of all other names. Do not change it after the installation.
fullnameOverride: ""

serviceAccountName: ""
priorityClassName: ""
nodeSelector: {}
nodeAffinity: {}
tolerations: []
topologySpreadConstraints: []
podLabels: {}
podAnnotations: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
