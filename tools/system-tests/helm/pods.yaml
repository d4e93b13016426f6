# The release of "kubeadm-test.sh helm".
image: {pullPolicy: Never}
# The node has no kube-proxy.
service: {clusterIP: None}
persistence: {storageClass: local, size: 1Gi}
resources:
  requests: {cpu: 200m, memory: 128Mi}
  limits: {memory: 1Gi}
auth:
  rbac: {create: true, rootPassword: 'a"b: $(POD_NAME)'}
  client: {secureTransport: true, enableAuthentication: true, existingSecret: tls}
  peer: {secureTransport: true, existingSecret: tls}
backup:
  location: s3://backups/store
  s3: {endpoint: "http://198.18.10.1:9000", existingSecret: s3}
console: {enabled: true}
extraEnvVars:
  - {name: ETCD_BCRYPT_COST, value: "4"}
hooks: {waitSeconds: 840}
