replicaCount: 5
auth:
  rbac: {create: true, existingSecret: root, existingSecretPasswordKey: password}
  token: {type: jwt, privateKey: {existingSecret: jwt}}
  client: {secureTransport: true, enableAuthentication: true, existingSecret: client}
  peer: {secureTransport: true, existingSecret: peer}
backup:
  location: 's3://bucket/a "b": $(HOME) {{ c }} #d'
  interval: 30m
  retention: 168h
  encryptTo: [age1abc, age1def]
  s3: {endpoint: "http://127.0.0.1:9000", region: "1", existingSecret: s3}
restore: {generation: 2, revision: 12345678, identitySecret: age}
serviceAccount: {create: true, annotations: {role: backups}}
service: {type: NodePort, nodePorts: {client: 30379}}
networkPolicy: {enabled: true, allowExternal: false}
pdb: {minAvailable: 51%}
podAntiAffinityPreset: hard
nodeSelector: {disk: "1"}
tolerations: [{key: store, operator: Exists}]
topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]
persistence: {storageClass: "-"}
persistentVolumeClaimRetentionPolicy: {enabled: true, whenDeleted: Delete}
commonLabels: {team: "007"}
commonAnnotations: {note: "a: b\n{{ c }}"}
image: {registry: localhost, tag: 2, pullSecrets: [pull]}
autoCompactionMode: revision
autoCompactionRetention: 1000000
