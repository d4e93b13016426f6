{{- include "keelson.refusals" . }}
{{- $name := include "keelson.fullname" . }}
{{- $selector := include "keelson.selector" . | fromYaml }}
{{- $secrets := dict "identity" .Values.restore.identitySecret "token" .Values.auth.token.privateKey.existingSecret }}
{{- range $port := list "client" "peer" }}
{{- $_ := set $secrets $port (include "keelson.tls" (list $ $port) | fromYaml).secret }}
{{- end }}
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
  template:
    metadata:
      labels: {{- merge (dict) $selector .Values.podLabels .Values.commonLabels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "keelson.pod" . | nindent 6 }}
      {{- if or .Values.serviceAccount.create .Values.serviceAccount.name }}
      serviceAccountName: {{ .Values.serviceAccount.name | default $name | quote }}
      {{- end }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds | default 30 | int }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $selector) }}
      {{- $affinity := deepCopy .Values.affinity }}
      {{- if hasKey $affinity "podAntiAffinity" }}
      {{- else if eq .Values.podAntiAffinityPreset "hard" }}
      {{- $_ := set $affinity "podAntiAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term)) }}
      {{- else if eq .Values.podAntiAffinityPreset "soft" }}
      {{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term))) }}
      {{- end }}
      affinity: {{- toYaml $affinity | nindent 8 }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: keelson
          {{- include "keelson.container" . | nindent 10 }}
          args:
            - pod
            {{- range splitList "\n" (include "keelson.flags" .) }}
            - {{ toJson . }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # For commands in kubectl exec.
            - name: ETCDCTL_ENDPOINTS
              value: {{ include "keelson.clientUrl" (list . "$(POD_NAME)") }}
            {{- with include "keelson.clientEnv" (list . false) }}
            {{- trim . | nindent 12 }}
            {{- end }}
            {{- range $variable, $value := dict "AWS_ENDPOINT_URL_S3" .Values.backup.s3.endpoint "AWS_REGION" .Values.backup.s3.region }}
            {{- if $value }}
            - name: {{ $variable }}
              value: {{ include "keelson.literal" $value | toJson }}
            {{- end }}
            {{- end }}
            {{- with .Values.extraEnvVars }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- if or .Values.backup.s3.existingSecret .Values.extraEnvVarsSecret .Values.extraEnvVarsCM }}
          envFrom:
            {{- range compact (list .Values.backup.s3.existingSecret .Values.extraEnvVarsSecret) }}
            - secretRef: {name: {{ quote . }}}
            {{- end }}
            {{- with .Values.extraEnvVarsCM }}
            - configMapRef: {name: {{ quote . }}}
            {{- end }}
          {{- end }}
          ports:
            - {name: client, containerPort: {{ int .Values.containerPorts.client }}}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          {{- range $probe, $path := dict "startupProbe" "/livez" "livenessProbe" "/livez" "readinessProbe" "/readyz" }}
          {{- $values := get $.Values $probe }}
          {{- if $values.enabled }}
          {{ $probe }}:
            httpGet: {path: {{ $path }}, port: metrics}
            {{- pick $values "initialDelaySeconds" "periodSeconds" "timeoutSeconds" "failureThreshold" | toYaml | nindent 12 }}
          {{- end }}
          {{- end }}
          resources: {{- .Values.resources | default (dict "requests" (dict "cpu" "250m" "memory" "1Gi") "limits" (dict "memory" "1Gi")) | toYaml | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/keelson}
            - {name: tmp, mountPath: /tmp}
            - {name: settings, mountPath: /etc/keelson/settings, readOnly: true}
            {{- range $volume, $secret := $secrets }}
            {{- if $secret }}
            - {name: {{ $volume }}, mountPath: /etc/keelson/{{ $volume }}, readOnly: true}
            {{- end }}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: settings
          configMap: {name: {{ $name }}-settings}
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $volume }}
          secret: {secretName: {{ quote $secret }}}
        {{- end }}
        {{- end }}
        {{- if not .Values.persistence.enabled }}
        - {name: data, emptyDir: {}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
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
