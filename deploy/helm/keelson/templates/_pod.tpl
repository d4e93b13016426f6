{{/* The template of a member's pod. Arguments: root, the hash of this template. */}}
{{- define "keelson.member" -}}
{{- $hash := index . 1 }}
{{- with $root := index . 0 }}
{{- $name := include "keelson.fullname" . }}
{{- $selector := include "keelson.selector" . | fromYaml }}
{{- $secrets := dict "identity" .Values.restore.identitySecret "token" .Values.auth.token.privateKey.existingSecret }}
{{- range $port := list "client" "peer" }}
{{- $_ := set $secrets $port (include "keelson.tls" (list $root $port) | fromYaml).secret }}
{{- end }}
metadata:
  labels: {{- merge (dict) $selector .Values.podLabels .Values.commonLabels | toYaml | nindent 4 }}
  {{- with .Values.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "keelson.pod" . | nindent 2 }}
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
  affinity: {{- toYaml $affinity | nindent 4 }}
  {{- with .Values.topologySpreadConstraints }}
  topologySpreadConstraints: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: keelson
      {{- include "keelson.container" . | nindent 6 }}
      args:
        - pod
        {{- range splitList "\n" (include "keelson.flags" .) }}
        - {{ toJson . }}
        {{- end }}
      env:
        - name: POD_NAME
          valueFrom:
            fieldRef: {fieldPath: metadata.name}
        - name: POD_TEMPLATE
          value: {{ quote $hash }}
        # For commands in kubectl exec.
        - name: ETCDCTL_ENDPOINTS
          value: {{ include "keelson.clientUrl" (list . "$(POD_NAME)") }}
        {{- with include "keelson.clientEnv" (list . false) }}
        {{- trim . | nindent 8 }}
        {{- end }}
        {{- with include "keelson.bucketEnv" . }}
        {{- trim . | nindent 8 }}
        {{- end }}
        {{- with .Values.extraEnvVars }}
        {{- toYaml . | nindent 8 }}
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
      {{- $values := get $root.Values $probe }}
      {{- if $values.enabled }}
      {{ $probe }}:
        httpGet: {path: {{ $path }}, port: metrics}
        {{- pick $values "initialDelaySeconds" "periodSeconds" "timeoutSeconds" "failureThreshold" | toYaml | nindent 8 }}
      {{- end }}
      {{- end }}
      resources: {{- .Values.resources | default (dict "requests" (dict "cpu" "250m" "memory" "1Gi") "limits" (dict "memory" "1Gi")) | toYaml | nindent 8 }}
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
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    - name: settings
      configMap: {name: {{ $name }}-settings}
    {{- range $volume, $secret := $secrets }}
    {{- if $secret }}
    - name: {{ $volume }}
      secret: {secretName: {{ quote $secret }}{{ if eq $volume "identity" }}, optional: true{{ end }}}
    {{- end }}
    {{- end }}
    {{- if not .Values.persistence.enabled }}
    - {name: data, emptyDir: {}}
    {{- end }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end -}}

{{/* Pod 0 creates no cluster until its own hash equals the one in the settings. */}}
{{- define "keelson.templateHash" -}}
{{- include "keelson.member" (list . "") | sha256sum | trunc 16 -}}
{{- end -}}
