# The releases of "kubeadm-test.sh restores".
replicaCount: 1
image: {pullPolicy: Never}
# The node has no kube-proxy.
service: {clusterIP: None}
persistence: {storageClass: local, size: 1Gi}
resources:
  requests: {cpu: 100m, memory: 128Mi}
  limits: {memory: 1Gi}
backup:
  s3: {endpoint: "http://198.18.10.1:9000", existingSecret: s3}
extraEnvVars:
  - {name: ETCD_BCRYPT_COST, value: "4"}
hooks: {waitSeconds: 420}
