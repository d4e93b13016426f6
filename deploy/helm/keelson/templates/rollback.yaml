{{- /* A Job of its own, because the restore values of an earlier revision are no request to restore. */}}
{{ include "keelson.job" (list . "rollback" "pre-rollback" 150) }}
