{{- include "keelson.refusals" . }}
{{- $name := include "keelson.fullname" . }}
{{- $selector := include "keelson.selector" . | fromYaml }}
{{- $notes := dict "keelson.dev/chart" .Chart.Name "keelson.dev/peer-url" (include "keelson.peerUrl" .) "keelson.dev/volumes" (include "keelson.volumes" .) }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "keelson.metadata" (dict "root" . "annotations" $notes) | nindent 2 }}
spec:
  replicas: {{ int .Values.replicaCount }}
  serviceName: {{ $name }}-headless
  # No member is ready before a majority runs.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  {{- with .Values.updateStrategy }}
  updateStrategy: {{ toJson . }}
  {{- end }}
  {{- if .Values.persistentVolumeClaimRetentionPolicy.enabled }}
  persistentVolumeClaimRetentionPolicy: {{ pick .Values.persistentVolumeClaimRetentionPolicy "whenScaled" "whenDeleted" | toJson }}
  {{- end }}
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  template: {{- include "keelson.member" (list . (include "keelson.templateHash" .)) | trim | nindent 4 }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        {{- with .Values.persistence.annotations }}
        annotations: {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes: {{ toJson .Values.persistence.accessModes }}
        {{- with include "keelson.storageClass" . }}
        storageClassName: {{ ternary "" . (eq . "-") | toJson }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size | quote }}
  {{- end }}
