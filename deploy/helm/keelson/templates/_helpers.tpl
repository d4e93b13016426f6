{{- define "keelson.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{- define "keelson.fullname" -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- $joined := ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) -}}
{{- default $joined .Values.fullnameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{/*
APISIX calls this Bitnami template on its etcd subchart to find the password's Secret. Template names are
global, so it must return the same as Bitnami's for any other chart.
*/}}
{{- define "common.names.fullname" -}}
{{- include "keelson.fullname" . -}}
{{- end -}}

{{- define "keelson.domain" -}}
{{- printf "%s-headless.%s.svc.%s" (include "keelson.fullname" .) .Release.Namespace .Values.clusterDomain -}}
{{- end -}}

{{- define "keelson.peerUrl" -}}
{{- $scheme := ternary "https" "http" .Values.auth.peer.secureTransport -}}
{{- printf "%s://%s-{}.%s:2380" $scheme (include "keelson.fullname" .) (include "keelson.domain" .) -}}
{{- end -}}

{{/* Arguments: root, pod name. */}}
{{- define "keelson.clientUrl" -}}
{{- $ := index . 0 -}}
{{- $scheme := ternary "https" "http" $.Values.auth.client.secureTransport -}}
{{- printf "%s://%s.%s:%d" $scheme (index . 1) (include "keelson.domain" $) (int $.Values.containerPorts.client) -}}
{{- end -}}

{{- define "keelson.servicePort" -}}
{{- .Values.service.port | default .Values.service.ports.client | int -}}
{{- end -}}

{{- define "keelson.serviceUrl" -}}
{{- $scheme := ternary "https" "http" .Values.auth.client.secureTransport -}}
{{- printf "%s://%s.%s.svc.%s:%s" $scheme (include "keelson.fullname" .) .Release.Namespace .Values.clusterDomain (include "keelson.servicePort" .) -}}
{{- end -}}

{{- define "keelson.selector" -}}
app.kubernetes.io/name: {{ include "keelson.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: etcd
{{- end -}}

{{/* Arguments: root, then optionally name (a suffix), namespace, labels and annotations. */}}
{{- define "keelson.metadata" -}}
{{- $ := .root -}}
{{- $own := dict "app.kubernetes.io/managed-by" $.Release.Service "helm.sh/chart" (printf "keelson-%s" $.Chart.Version | replace "+" "_") -}}
name: {{ printf "%s%s" (include "keelson.fullname" $) (.name | default "") | quote }}
namespace: {{ .namespace | default $.Release.Namespace | quote }}
labels: {{- merge (dict) (.labels | default dict) (include "keelson.selector" $ | fromYaml) $own $.Values.commonLabels | toYaml | nindent 2 }}
{{- with merge (dict) (.annotations | default dict) $.Values.commonAnnotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* Keeps Kubernetes from expanding $(NAME) in an argument or a variable. */}}
{{- define "keelson.literal" -}}
{{- replace "$" "$$" . -}}
{{- end -}}

{{/* Helm reads a number in a values file as a float, and would print 1e+06. */}}
{{- define "keelson.text" -}}
{{- if kindIs "float64" . }}{{ int64 . }}{{ else }}{{ . }}{{ end -}}
{{- end -}}

{{- define "keelson.generation" -}}
{{- .Values.restore.generation | default (ternary 0 1 (empty .Values.restore.from)) | int -}}
{{- end -}}

{{/* Read by "keelson pod" and "keelson reconcile". The schema allows no line breaks in these values. */}}
{{- define "keelson.settings" -}}
replicas={{ int .Values.replicaCount }}
bootstrap={{ ne .Values.initialClusterState "existing" }}
generation={{ include "keelson.generation" . }}
{{- if ne (include "keelson.generation" .) "0" }}
{{- with .Values.restore }}
source={{ .from }}
confirm={{ int .confirm }}
check={{ ne (toString .check) "false" }}
location={{ $.Values.backup.location }}
root={{ include "keelson.hasRoot" $ }}
{{- range $flag, $value := dict "revision" .revision "time" .time "history" (.timeline | default .history) }}
{{- if $value }}
restore-flag=--{{ $flag }}={{ include "keelson.text" $value }}
{{- end }}
{{- end }}
{{- if .bumpRevision }}
restore-flag=--bump-revision={{ int64 .bumpRevision }}
restore-flag=--mark-compacted
{{- end }}
{{- if .identitySecret }}
restore-flag=--identity=/etc/keelson/identity/identity
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The Secret and files of one port, as YAML. Empty without certificates. Arguments: root, "client" or "peer". */}}
{{- define "keelson.tls" -}}
{{- $ := index . 0 -}}
{{- $port := index . 1 -}}
{{- $values := get $.Values.auth $port -}}
{{- if and $values.secureTransport (not $values.useAutoTLS) -}}
mutual: {{ or (eq $port "peer") $values.enableAuthentication (not (empty $values.caFilename)) }}
{{- if $values.existingSecret }}
secret: {{ $values.existingSecret | quote }}
cert: /etc/keelson/{{ $port }}/{{ $values.certFilename }}
key: /etc/keelson/{{ $port }}/{{ $values.certKeyFilename }}
ca: /etc/keelson/{{ $port }}/{{ $values.caFilename | default "ca.crt" }}
{{- else }}
issued: true
secret: {{ include "keelson.fullname" $ }}-{{ $port }}-tls
cert: /etc/keelson/{{ $port }}/tls.crt
key: /etc/keelson/{{ $port }}/tls.key
ca: /etc/keelson/{{ $port }}/ca.crt
{{- end }}
{{- end -}}
{{- end -}}

{{- define "keelson.hasRoot" -}}
{{- if or .Values.auth.rbac.create .Values.auth.rbac.enabled }}true{{ end -}}
{{- end -}}

{{- define "keelson.rootSecret" -}}
{{- $rbac := .Values.auth.rbac -}}
name: {{ $rbac.existingSecret | default (include "keelson.fullname" .) | quote }}
key: {{ and $rbac.existingSecret $rbac.existingSecretPasswordKey | default "etcd-root-password" | quote }}
{{- end -}}

{{/* The variables with which commands connect as root. Arguments: root, whether the Secret may be missing. */}}
{{- define "keelson.clientEnv" -}}
{{- $ := index . 0 -}}
{{- if include "keelson.hasRoot" $ }}
- name: ROOT_PASSWORD
  valueFrom:
    secretKeyRef:
      {{- include "keelson.rootSecret" $ | nindent 6 }}
      optional: {{ index . 1 }}
- name: ETCDCTL_USER
  value: root:$(ROOT_PASSWORD)
{{- end }}
{{- with include "keelson.tls" (list $ "client") | fromYaml }}
{{- /* A Secret for TLS without client certificates need not have a CA certificate. */}}
- name: ETCDCTL_CACERT
  value: {{ ternary .ca .cert (or .mutual (hasKey . "issued")) }}
{{- if .mutual }}
- name: ETCDCTL_CERT
  value: {{ .cert }}
- name: ETCDCTL_KEY
  value: {{ .key }}
{{- end }}
{{- else }}
{{- if $.Values.auth.client.secureTransport }}
- name: ETCDCTL_INSECURE_SKIP_TLS_VERIFY
  value: "true"
{{- end }}
{{- end }}
{{- end -}}

{{- define "keelson.bucketEnv" -}}
{{- range $variable, $value := dict "AWS_ENDPOINT_URL_S3" .Values.backup.s3.endpoint "AWS_REGION" .Values.backup.s3.region }}
{{- if $value }}
- name: {{ $variable }}
  value: {{ include "keelson.literal" $value | toJson }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The part of a pod's spec that members, hooks and the test share. */}}
{{- define "keelson.pod" -}}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- if .Values.podSecurityContext.enabled }}
{{- $context = mergeOverwrite $context (omit .Values.podSecurityContext "enabled") }}
{{- end }}
{{- /* OpenShift assigns the IDs, and rejects others. IDs that differ from the defaults stay. */}}
{{- $adapt := dig "compatibility" "openshift" "adaptSecurityContext" "auto" (.Values.global | default dict) }}
{{- range $field := list "runAsUser" "runAsGroup" "fsGroup" }}
{{- if or (eq $adapt "force") (and (eq $adapt "auto") ($.Capabilities.APIVersions.Has "security.openshift.io/v1") (eq (int (get $context $field)) 10001)) }}
{{- $context = omit $context $field }}
{{- end }}
{{- end -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{- toYaml $context | nindent 2 }}
{{- with concat (dig "imagePullSecrets" list (.Values.global | default dict)) .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "map" . }}{{ .name | quote }}{{ else }}{{ quote . }}{{ end }}
  {{- end }}
{{- end }}
{{- range $field, $value := pick .Values "nodeSelector" "tolerations" "priorityClassName" "schedulerName" }}
{{- if $value }}
{{ $field }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The part of a container that members, hooks and the test share. */}}
{{- define "keelson.container" -}}
{{- $image := .Values.image -}}
{{- $registry := dig "imageRegistry" "" (.Values.global | default dict) | default $image.registry -}}
{{- $version := ternary (printf ":%s" (include "keelson.text" $image.tag)) (printf "@%s" $image.digest) (empty $image.digest) -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
{{- if .Values.containerSecurityContext.enabled }}
{{- $context = mergeOverwrite $context (omit .Values.containerSecurityContext "enabled") }}
{{- end -}}
image: {{ printf "%s%s" (list $registry $image.repository | compact | join "/") $version | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext: {{- toYaml $context | nindent 2 }}
{{- end -}}

{{/* The member's flags, one on each line. None depends on replicaCount, so scaling restarts no pod. */}}
{{- define "keelson.flags" -}}
{{- $client := .Values.auth.client -}}
--settings=/etc/keelson/settings/settings
--peer-url={{ include "keelson.peerUrl" . }}
--name=$(POD_NAME)
--data-dir=/var/lib/keelson/data
--listen-client-urls={{ ternary "https" "http" $client.secureTransport }}://0.0.0.0:{{ int .Values.containerPorts.client }}
--advertise-client-urls={{ include "keelson.clientUrl" (list . "$(POD_NAME)") }}
--listen-peer-urls={{ ternary "https" "http" .Values.auth.peer.secureTransport }}://0.0.0.0:2380
--listen-metrics-urls=http://0.0.0.0:2381
--enable-ui={{ .Values.console.enabled }}
{{- range $port, $prefix := dict "client" "--" "peer" "--peer-" }}
{{- with include "keelson.tls" (list $ $port) | fromYaml }}
{{ $prefix }}cert-file={{ .cert }}
{{ $prefix }}key-file={{ .key }}
{{- if .mutual }}
{{ $prefix }}trusted-ca-file={{ .ca }}
{{ $prefix }}client-cert-auth=true
{{- end }}
{{- if eq $port "peer" }}
{{- /* A new pod has no reverse DNS record yet, so check the certificate's name instead of the caller's address. */}}
--peer-skip-client-san-verification=true
--peer-cert-allowed-hostname={{ include "keelson.fullname" $ }}-0.{{ include "keelson.domain" $ }}
{{- end }}
{{- else }}
{{- if (get $.Values.auth $port).secureTransport }}
{{ $prefix }}auto-tls=true
{{- end }}
{{- end }}
{{- end }}
{{- with .Values.auth.token }}
{{- if and .enabled (eq .type "jwt") .privateKey.existingSecret }}
--auth-token=jwt,priv-key=/etc/keelson/token/{{ .privateKey.filename }}{{ with .privateKey.publicFilename }},pub-key=/etc/keelson/token/{{ . }}{{ end }},sign-method={{ .signMethod }},ttl={{ .ttl }}
{{- end }}
{{- end }}
{{- $optional := dict "auto-compaction-mode" .Values.autoCompactionMode "auto-compaction-retention" .Values.autoCompactionRetention "log-level" .Values.logLevel }}
{{- with .Values.backup }}
{{- if .location }}
{{- $optional = merge $optional (dict "backup-dir" .location "backup-interval" .interval "backup-retention" .retention "backup-encrypt-to" (join "," .encryptTo) "backup-allow-unencrypted" .allowUnencrypted) }}
{{- end }}
{{- end }}
{{- range $flag, $value := $optional }}
{{- if $value }}
--{{ $flag }}={{ include "keelson.literal" (include "keelson.text" $value) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The labels of a hook's or the test's pod. They must not match the members' selector. */}}
{{- define "keelson.clientLabels" -}}
{{- $own := dict "app.kubernetes.io/component" "reconcile" (printf "%s-client" (include "keelson.fullname" .)) "true" -}}
{{- merge $own (include "keelson.selector" . | fromYaml) .Values.commonLabels | toYaml -}}
{{- end -}}

{{/* The labels and annotations of a hook's or the test's pod, as YAML. */}}
{{- define "keelson.clientMetadata" -}}
labels: {{- merge (include "keelson.clientLabels" . | fromYaml) (.Values.hooks.podLabels | default dict) | toYaml | nindent 2 }}
annotations: {{ .Values.hooks.podAnnotations | default dict | toJson }}
{{- end -}}

{{/* Arguments: root, name, Helm's events, seconds to wait. */}}
{{- define "keelson.job" -}}
{{- $ := index . 0 -}}
{{- $labels := include "keelson.clientLabels" $ | fromYaml -}}
{{- $notes := dict "helm.sh/hook" (index . 2) "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" "helm.sh/hook-output-log-policy" "hook-failed" -}}
apiVersion: batch/v1
kind: Job
metadata: {{- include "keelson.metadata" (dict "root" $ "name" (printf "-%s" (index . 1)) "labels" $labels "annotations" $notes) | nindent 2 }}
spec:
  backoffLimit: 0
  # A pod that cannot start must not change the members long after Helm has given up.
  activeDeadlineSeconds: {{ add (max (index . 3) (int $.Values.hooks.waitSeconds)) 180 }}
  ttlSecondsAfterFinished: 3600
  template:
    metadata: {{- include "keelson.clientMetadata" $ | nindent 6 }}
    spec: {{- include "keelson.reconcile" (list $ (index . 1) (index . 3)) | nindent 6 }}
{{- end -}}

{{/*
What the hook needs to read the source of a restore as pod 0 does, as YAML. All of it is optional, because
the upgrade may create it. Volumes that only one pod can use are left out.
*/}}
{{- define "keelson.sourceAccess" -}}
{{- $env := concat (include "keelson.bucketEnv" . | fromYamlArray) (deepCopy .Values.extraEnvVars) }}
{{- range $env }}
{{- range pick (.valueFrom | default dict) "secretKeyRef" "configMapKeyRef" }}{{ $_ := set . "optional" true }}{{ end }}
{{- end }}
{{- $volumes := list }}
{{- $mounts := list }}
{{- with .Values.restore.identitySecret }}
{{- $volumes = list (dict "name" "identity" "secret" (dict "secretName" . "optional" true)) }}
{{- $mounts = list (dict "name" "identity" "mountPath" "/etc/keelson/identity" "readOnly" true) }}
{{- end }}
{{- range $volume := deepCopy .Values.extraVolumes }}
{{- if pick $volume "secret" "configMap" "projected" }}
{{- range pick $volume "secret" "configMap" }}{{ $_ := set . "optional" true }}{{ end }}
{{- $volumes = append $volumes $volume }}
{{- range $.Values.extraVolumeMounts }}
{{- if eq .name $volume.name }}{{ $mounts = append $mounts . }}{{ end }}
{{- end }}
{{- end }}
{{- end -}}
env: {{ toJson $env }}
volumes: {{ toJson $volumes }}
mounts: {{ toJson $mounts }}
envFrom:
  {{- range compact (list .Values.backup.s3.existingSecret .Values.extraEnvVarsSecret) }}
  - secretRef: {name: {{ quote . }}, optional: true}
  {{- end }}
  {{- with .Values.extraEnvVarsCM }}
  - configMapRef: {name: {{ quote . }}, optional: true}
  {{- end }}
{{- end -}}

{{/* The spec of a pod that runs "keelson reconcile". Arguments: root, phase or "rollback", seconds to wait. */}}
{{- define "keelson.reconcile" -}}
{{- $ := index . 0 -}}
{{- $isRollback := eq (index . 1) "rollback" -}}
{{- $phase := ternary "before" (index . 1) $isRollback -}}
{{- $settings := printf "%s\nrollback=%t" (include "keelson.settings" $) $isRollback -}}
{{- $source := dict -}}
{{- if and (eq (index . 1) "before") (contains "\ncheck=true" $settings) }}
{{- $source = include "keelson.sourceAccess" $ | fromYaml }}
{{- end }}
{{- $tls := include "keelson.tls" (list $ "client") | fromYaml -}}
{{- $endpoints := list -}}
{{- range until (int $.Values.replicaCount) }}
{{- $endpoints = append $endpoints (include "keelson.clientUrl" (list $ (printf "%s-%d" (include "keelson.fullname" $) .))) }}
{{- end }}
{{- if eq $phase "check" }}
{{- $endpoints = append $endpoints (include "keelson.serviceUrl" $) }}
{{- end -}}
{{ include "keelson.pod" $ }}
{{- /* The upgrade may create the account, so the first Job uses it only to read the source of a restore. */}}
{{- $account := "" }}
{{- if or (ne $phase "before") $source }}
{{- $account = $.Values.serviceAccount.name }}
{{- if $.Values.serviceAccount.create }}
{{- $account = $account | default (include "keelson.fullname" $) }}
{{- /* A missing account counts only where "lookup" works, which the settings show. */}}
{{- if and $source (lookup "v1" "ConfigMap" $.Release.Namespace (printf "%s-settings" (include "keelson.fullname" $))) (not (lookup "v1" "ServiceAccount" $.Release.Namespace $account)) }}
{{- $account = "" }}
{{- end }}
{{- end }}
{{- end }}
{{- with $.Values.hooks.serviceAccountName | default $account }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- with $.Values.hooks.affinity | default (pick $.Values.affinity "nodeAffinity") }}
affinity: {{ toJson . }}
{{- end }}
restartPolicy: Never
containers:
  - name: reconcile
    {{- include "keelson.container" $ | nindent 4 }}
    args:
      - reconcile
      - {{ $phase }}
      - --endpoints={{ join "," $endpoints }}
      - {{ printf "--peer-url=%s" (include "keelson.peerUrl" $) | quote }}
      - {{ printf "--settings=%s" (include "keelson.literal" $settings) | toJson }}
      - --applied=/etc/keelson/settings/settings
      - --wait={{ index . 2 }}s
    {{- /* Before an upgrade, the Secrets that it will create do not exist yet. */}}
    {{- with concat (include "keelson.clientEnv" (list $ (eq $phase "before")) | fromYamlArray) ($source.env | default list) }}
    env: {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with $source.envFrom }}
    envFrom: {{ toJson . }}
    {{- end }}
    resources:
      requests: {cpu: 50m, memory: 128Mi}
      limits: {memory: {{ ternary "256Mi" "512Mi" (empty $source) }}}
    volumeMounts:
      - {name: tmp, mountPath: /tmp}
      - {name: settings, mountPath: /etc/keelson/settings, readOnly: true}
      {{- if $tls }}
      - {name: client, mountPath: /etc/keelson/client, readOnly: true}
      {{- end }}
      {{- range $source.mounts }}
      - {{ toJson . }}
      {{- end }}
volumes:
  {{- range $source.volumes }}
  - {{ toJson . }}
  {{- end }}
  - {name: tmp, emptyDir: {}}
  - name: settings
    configMap: {name: {{ include "keelson.fullname" $ }}-settings, optional: true}
  {{- if $tls }}
  - name: client
    secret: {secretName: {{ $tls.secret | quote }}, optional: {{ eq $phase "before" }}}
  {{- end }}
{{- end -}}
