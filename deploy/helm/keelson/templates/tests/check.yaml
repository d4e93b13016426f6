{{- $notes := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
apiVersion: v1
kind: Pod
metadata: {{- include "keelson.metadata" (dict "root" . "name" "-test" "labels" (include "keelson.clientLabels" . | fromYaml) "annotations" $notes) | nindent 2 }}
spec: {{- include "keelson.reconcile" (list . "check" 60) | nindent 2 }}
