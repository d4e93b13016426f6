{{- $notes := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
{{- $pod := include "keelson.clientMetadata" . | fromYaml }}
apiVersion: v1
kind: Pod
metadata: {{- include "keelson.metadata" (dict "root" . "name" "-test" "labels" $pod.labels "annotations" (merge $notes $pod.annotations)) | nindent 2 }}
spec: {{- include "keelson.reconcile" (list . "check" 60) | nindent 2 }}
