# The guide is docs/operate/helm.md. Values that the Bitnami etcd chart also has keep their names.

# Number of members: 1, or 3 to 9. Use an odd number.
replicaCount: 3
# "existing" forbids creating an empty cluster, even if all volumes are empty.
initialClusterState: ""

# No image is published. The guide shows how to copy one for x86-64 and ARM64 to your registry.
image:
  registry: ""
  repository: keelson
  tag: local
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# These three cannot change after the installation.
nameOverride: ""
fullnameOverride: ""
clusterDomain: cluster.local

commonLabels: {}
commonAnnotations: {}

containerPorts:
  client: 2379

service:
  type: ClusterIP
  clusterIP: ""
  ports:
    client: 2379
  nodePorts:
    client: ""
  loadBalancerSourceRanges: []
  annotations: {}

persistence:
  enabled: true
  size: 8Gi
  # Empty selects the default class. "-" disables dynamic provisioning.
  storageClass: ""
  accessModes: [ReadWriteOnce]
  annotations: {}
  # Allows a single member without a volume, which loses all data with its pod.
  allowDataLoss: false

persistentVolumeClaimRetentionPolicy:
  enabled: false
  whenScaled: Retain
  whenDeleted: Retain

# Empty means a memory request and limit of 1Gi, and a CPU request of 250m.
resources: {}

auth:
  rbac:
    # Creates the user root and enables authentication.
    create: false
    # Without a password or a Secret, the chart generates a password.
    rootPassword: ""
    existingSecret: ""
    existingSecretPasswordKey: ""
  token:
    enabled: true
    # "simple", or "jwt" with privateKey.existingSecret.
    type: simple
    privateKey:
      existingSecret: ""
      filename: jwt-token.pem
      # The public key in the same Secret. The methods ES256, ES384, ES512 and EdDSA need it.
      publicFilename: ""
    signMethod: RS256
    ttl: 10m
  client:
    # TLS, with certificates from existingSecret, certManager or useAutoTLS.
    secureTransport: false
    existingSecret: ""
    useAutoTLS: false
    # Requires client certificates. Setting caFilename has the same effect.
    enableAuthentication: false
    certFilename: cert.pem
    certKeyFilename: key.pem
    caFilename: ""
  peer:
    # Cannot change after the installation. Peers authenticate each other, except with useAutoTLS.
    secureTransport: false
    existingSecret: ""
    useAutoTLS: false
    enableAuthentication: false
    certFilename: cert.pem
    certKeyFilename: key.pem
    caFilename: ""

certManager:
  # Issues a certificate for each port that has secureTransport and no existingSecret.
  enabled: false
  # An issuer that fills in ca.crt, as {name, kind}. If empty, the chart creates one CA for each port.
  issuerRef: {}
  extraDnsNames: []

backup:
  # s3://BUCKET/PREFIX. Each release needs its own prefix.
  location: ""
  # Durations such as 90m or 168h; there is no unit for days. The interval must be 1m or more.
  interval: ""
  retention: ""
  # Public age keys.
  encryptTo: []
  # Allows unencrypted backups in a location that holds encrypted ones.
  allowUnencrypted: false
  s3:
    # A URL such as https://s3.example.com:9000. Empty for AWS.
    endpoint: ""
    region: ""
    # Its keys become environment variables, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
    existingSecret: ""

restore:
  # Raising this number replaces all data, once. It defaults to 1 if "from" is set.
  generation: 0
  # A backup location, or a path in pod 0. The default is this release's own backups.
  from: ""
  # An earlier state, by revision or by time (2026-12-24T10:00:00Z).
  revision: ""
  time: ""
  # The ID of a timeline, if the chart cannot determine it. "history" is its earlier name.
  timeline: ""
  history: ""
  # Set it to the generation if the chart asks whether from, revision, time or timeline are left over.
  confirm: 0
  # Reads the backup before any member stops.
  check: true
  # Added to the restored revision, so that clients reload their data. 0 keeps the revision.
  bumpRevision: 1000000000
  # A Secret whose key "identity" decrypts the backups.
  identitySecret: ""

console:
  enabled: false

metrics:
  podMonitor:
    enabled: false
    namespace: ""
    interval: 30s
    scrapeTimeout: ""
    additionalLabels: {}
    relabelings: []
  # Keelson's alert rules. They are installed only together with the PodMonitor.
  prometheusRule:
    enabled: true
    namespace: ""
    additionalLabels: {}
    rules: []

autoCompactionMode: ""
autoCompactionRetention: ""
logLevel: ""
# Every other flag is available as a variable, such as ETCD_QUOTA_BACKEND_BYTES.
extraEnvVars: []
extraEnvVarsCM: ""
extraEnvVarsSecret: ""
extraVolumes: []
extraVolumeMounts: []

pdb:
  create: true
  # If both are empty, one member may be unavailable.
  minAvailable: ""
  maxUnavailable: ""

networkPolicy:
  # Admits only members to the peer port.
  enabled: false
  # If false, clients need the label NAME-client=true.
  allowExternal: true
  extraIngress: []

# "soft", "hard" or "". It applies unless affinity has a podAntiAffinity.
podAntiAffinityPreset: soft
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
schedulerName: ""
terminationGracePeriodSeconds: 30
podLabels: {}
podAnnotations: {}

serviceAccount:
  create: false
  name: ""
  annotations: {}

# On OpenShift, the chart omits these default IDs. Disable it on other platforms that assign user IDs.
# The "restricted" profile is met either way.
podSecurityContext:
  enabled: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
containerSecurityContext:
  enabled: true

startupProbe:
  enabled: true
  periodSeconds: 2
  timeoutSeconds: 5
  # One day, because a pod also waits here for its peers and for a restore.
  failureThreshold: 43200
livenessProbe:
  enabled: true
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  enabled: true
  periodSeconds: 5
  timeoutSeconds: 5
  failureThreshold: 3

hooks:
  # How long an upgrade waits until all members serve. Keep it below Helm's --timeout.
  waitSeconds: 240
  # For the pods of the Jobs and of helm test, for example to turn off a sidecar.
  podLabels: {}
  podAnnotations: {}
  # The defaults are the members' node affinity and service account. The Job before an upgrade or a
  # rollback uses that account only to check a restore.
  affinity: {}
  serviceAccountName: ""
