# Pods read this while they run. The hook before an upgrade still sees the previous values here.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "keelson.metadata" (dict "root" . "name" "-settings") | nindent 2 }}
data:
  settings: {{ include "keelson.settings" . | toJson }}
