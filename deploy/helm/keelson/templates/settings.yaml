{{- /* Each installation gets a random ID, which upgrades keep. Without "lookup", it stays empty. */}}
{{- $existing := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-settings" (include "keelson.fullname" .)) }}
{{- $installation := dig "data" "settings" "" $existing | regexFind "(?m)^installation=.*" | trimPrefix "installation=" }}
{{- if and (not $existing) (lookup "apps/v1" "StatefulSet" .Release.Namespace "") }}
{{- $installation = uuidv4 }}
{{- end }}
# Pods read this while they run. The hook before an upgrade still sees the previous values here.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "keelson.metadata" (dict "root" . "name" "-settings") | nindent 2 }}
data:
  settings: {{ printf "%s\ninstallation=%s\ntemplate=%s" (include "keelson.settings" .) $installation (include "keelson.templateHash" .) | toJson }}
