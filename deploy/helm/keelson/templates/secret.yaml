{{- if and (include "keelson.hasRoot" .) (not .Values.auth.rbac.existingSecret) }}
{{- $given := .Values.auth.rbac.rootPassword }}
{{- $existing := lookup "v1" "Secret" .Release.Namespace (include "keelson.fullname" .) }}
{{- $kept := dig "data" "etcd-root-password" "" $existing }}
{{- /* The volumes outlive the release, and are useless without a generated password. */}}
{{- $notes := ternary (dict "helm.sh/resource-policy" "keep") dict (empty $given) }}
apiVersion: v1
kind: Secret
metadata: {{- include "keelson.metadata" (dict "root" . "annotations" $notes) | nindent 2 }}
type: Opaque
{{- if or (not $given) $existing.immutable }}
# Without "lookup", every rendering has another password. It must not replace the one in use.
immutable: true
{{- end }}
data:
  etcd-root-password: {{ b64enc $given | default $kept | default (randAlphaNum 32 | b64enc) | quote }}
{{- end }}
