replicaCount: 1
persistence: {enabled: false, allowDataLoss: true}
podSecurityContext: {enabled: false}
auth:
  client: {secureTransport: true, useAutoTLS: true}
  peer: {secureTransport: true, useAutoTLS: true}
resources: {limits: {memory: 0.5Gi}}
extraEnvVarsCM: flags
