etcd:
  enabled: true
  # Keys of the parents themselves.
  name: etcd
  prefix: /parent
  auth:
    rbac: {create: true, rootPassword: 'a"b $(c)', allowNoneAuthentication: false}
    token: {enabled: false}
    tls: {enabled: false}
  containerSecurityContext: {enabled: false}
  service: {port: 2379, peerPort: 2380}
  pdb: {create: false}
  persistence: {storageClass: null, accessMode: ReadWriteOnce, reclaimPolicy: Delete, size: 10Gi}
  readinessProbe: {enabled: true, periodSeconds: 20, timeoutSeconds: 10}
  autoCompactionMode: periodic
  autoCompactionRetention: 1h
  extraEnvVars:
    - {name: ETCD_QUOTA_BACKEND_BYTES, value: "4294967296"}
