{{- /* Settings take up to two minutes to reach a pod, and the first Job may have to wait for that. */}}
{{ include "keelson.job" (list . "before" "pre-upgrade" 150) }}
---
{{ include "keelson.job" (list . "after" "post-upgrade,post-rollback" (int .Values.hooks.waitSeconds)) }}
