auth:
  rbac: {create: true}
  client: {secureTransport: true}
  peer: {secureTransport: true}
certManager: {enabled: true, extraDnsNames: [store.example]}
console: {enabled: true}
metrics:
  podMonitor: {enabled: true, additionalLabels: {release: prometheus}}
