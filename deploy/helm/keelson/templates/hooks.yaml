{{- range $phase, $hook := dict "before" "pre-upgrade,pre-rollback" "after" "post-upgrade,post-rollback" }}
{{- $seconds := ternary 60 (int $.Values.hooks.waitSeconds) (eq $phase "before") }}
{{- $labels := include "keelson.clientLabels" $ | fromYaml }}
{{- $notes := dict "helm.sh/hook" $hook "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" "helm.sh/hook-output-log-policy" "hook-failed" }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "keelson.metadata" (dict "root" $ "name" (printf "-%s" $phase) "labels" $labels "annotations" $notes) | nindent 2 }}
spec:
  backoffLimit: 0
  # A pod that cannot start must not change the members long after Helm has given up.
  activeDeadlineSeconds: {{ add $seconds 180 }}
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels: {{- toYaml $labels | nindent 8 }}
    spec: {{- include "keelson.reconcile" (list $ $phase $seconds) | nindent 6 }}
{{- end }}
