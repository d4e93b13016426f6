{{/* Fails on values that would lose the quorum or the data, or that would be ignored at the user's cost. */}}
{{- define "keelson.refusals" -}}
{{- $values := .Values -}}
{{- $count := int $values.replicaCount -}}
{{- $name := include "keelson.fullname" . -}}

{{- /* The schema must allow unknown keys here, because parent charts add their own. */}}
{{- if .Chart.IsRoot }}
{{- $others := dict
  "auth" (omit $values.auth "rbac" "token" "client" "peer")
  "auth.rbac" (omit $values.auth.rbac "create" "enabled" "rootPassword" "existingSecret" "existingSecretPasswordKey" "allowNoneAuthentication")
  "persistence" (omit $values.persistence "enabled" "size" "storageClass" "accessModes" "annotations" "allowDataLoss" "existingClaim") }}
{{- range $parent, $unknown := $others }}
{{- range $key, $_ := $unknown }}
{{- fail (printf "%s.%s is not a value of this chart" $parent $key) }}
{{- end }}
{{- end }}
{{- end }}

{{- if lt $count 1 }}
{{- $policy := $values.persistentVolumeClaimRetentionPolicy }}
{{- $advice := "To stop the pods and keep the volumes, uninstall the release" }}
{{- if not $values.persistence.enabled }}
{{- $advice = "Without persistence, stopping the pods deletes all data" }}
{{- else if and $policy.enabled (eq $policy.whenDeleted "Delete") }}
{{- $advice = "Uninstalling would delete the volumes. To keep them, first upgrade with persistentVolumeClaimRetentionPolicy.whenDeleted=Retain" }}
{{- end }}
{{- fail (printf "replicaCount=%d: a cluster needs at least one member. %s" $count $advice) }}
{{- else if eq $count 2 }}
{{- fail "replicaCount=2: the cluster would lose its quorum whenever one pod restarts. Use 1 or 3" }}
{{- else if gt $count 9 }}
{{- fail (printf "replicaCount=%d: the limit is 9 members" $count) }}
{{- end }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) }}
{{- fail (printf "the name %q must start with a letter and have at most 52 letters, digits and hyphens. Set fullnameOverride" $name) }}
{{- end }}
{{- if regexMatch "(^|/)(bitnami|bitnamilegacy|bitnamisecure|milvusdb|coreos|etcd-development)/etcd$" $values.image.repository }}
{{- fail (printf "image.repository=%s is an image of etcd. Set image.registry, image.repository and image.tag to your Keelson image" $values.image.repository) }}
{{- end }}

{{- if and (not $values.persistence.enabled) (eq $count 1) (not $values.persistence.allowDataLoss) }}
{{- fail "persistence.enabled=false with one member loses all data whenever the pod is replaced. To accept that, set persistence.allowDataLoss=true" }}
{{- end }}
{{- if $values.persistence.existingClaim }}
{{- fail "persistence.existingClaim is not supported: each member needs its own volume" }}
{{- end }}
{{- with $values.persistentVolumeClaimRetentionPolicy }}
{{- if and .enabled (eq .whenScaled "Delete") }}
{{- fail "persistentVolumeClaimRetentionPolicy.whenScaled=Delete would let one kubectl scale delete the data of a majority. Use Retain" }}
{{- end }}
{{- end }}
{{- range $values.extraVolumeMounts }}
{{- if regexMatch "^/var/lib/keelson(/data(/.*)?)?/?$" .mountPath }}
{{- fail (printf "extraVolumeMounts: %s would hide the member's data" .mountPath) }}
{{- end }}
{{- end }}

{{- with dig "limits" "memory" "" ($values.resources | default dict) }}
{{- $text := include "keelson.text" . }}
{{- $unit := regexFind "[a-zA-Z]*$" $text }}
{{- $factor := get (dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824) $unit | default 1e12 }}
{{- if lt (mulf (trimSuffix $unit $text) $factor) 377487360.0 }}
{{- fail (printf "resources.limits.memory=%s: below 360Mi, all members can run out of memory on the same request. Use 512Mi or more" $text) }}
{{- end }}
{{- end }}

{{- if not $values.readinessProbe.enabled }}
{{- fail "readinessProbe.enabled=false would let an upgrade restart the next member before the previous one serves, and lose the quorum" }}
{{- end }}
{{- if and $values.livenessProbe.enabled (not $values.startupProbe.enabled) }}
{{- fail "startupProbe.enabled=false would let the liveness probe kill pods that wait for their peers or for a restore" }}
{{- end }}
{{- if ne (dig "rollingUpdate" "maxUnavailable" 1 ($values.updateStrategy | default dict) | toString) "1" }}
{{- fail "updateStrategy.rollingUpdate.maxUnavailable must be 1, so that an upgrade keeps the quorum" }}
{{- end }}
{{- if ne ($values.podManagementPolicy | default "Parallel") "Parallel" }}
{{- fail "podManagementPolicy must be Parallel: otherwise the first pod waits forever for a quorum" }}
{{- end }}
{{- with $values.pdb }}
{{- $min := toString .minAvailable }}
{{- $max := toString .maxUnavailable }}
{{- if and .create $min $max }}
{{- fail "set only one of pdb.minAvailable and pdb.maxUnavailable" }}
{{- else if and .create (or $min $max) (gt $count 1) }}
{{- $pods := trimSuffix "%" (or $min $max) | atoi }}
{{- if hasSuffix "%" (or $min $max) }}
{{- $pods = div (add (mul $pods $count) 99) 100 }}
{{- end }}
{{- $left := ternary (sub $count $pods) $pods (empty $min) }}
{{- if le (mul $left 2) $count }}
{{- fail (printf "pdb would let evictions leave %d of %d members, which is no quorum" $left $count) }}
{{- end }}
{{- end }}
{{- end }}

{{- range $port := list "client" "peer" }}
{{- with get $values.auth $port }}
{{- if and .secureTransport (not (or .existingSecret .useAutoTLS $values.certManager.enabled)) }}
{{- fail (printf "auth.%s.secureTransport needs certificates: set auth.%s.existingSecret or certManager.enabled" $port $port) }}
{{- else if and (or .enableAuthentication .caFilename) (or (not .secureTransport) .useAutoTLS) }}
{{- fail (printf "auth.%s.enableAuthentication and caFilename need auth.%s.secureTransport with certificates from a CA" $port $port) }}
{{- else if and (or .existingSecret .useAutoTLS) (not .secureTransport) }}
{{- fail (printf "auth.%s.%s has no effect without auth.%s.secureTransport" $port (ternary "useAutoTLS" "existingSecret" .useAutoTLS) $port) }}
{{- end }}
{{- end }}
{{- end }}
{{- with $values.auth }}
{{- if and $values.certManager.enabled (not (or .client.secureTransport .peer.secureTransport)) }}
{{- fail "certManager.enabled has no effect without auth.client.secureTransport or auth.peer.secureTransport" }}
{{- end }}
{{- if and (include "keelson.hasRoot" $) .token.enabled (eq .token.type "jwt") (not .token.privateKey.existingSecret) }}
{{- fail "auth.token.type=jwt needs auth.token.privateKey.existingSecret, so that all members have the same key" }}
{{- end }}
{{- if and .token.enabled (eq .token.type "jwt") .token.privateKey.existingSecret (hasPrefix "E" .token.signMethod) (not .token.privateKey.publicFilename) }}
{{- fail (printf "auth.token.signMethod=%s needs the public key. Add it to the Secret, and set auth.token.privateKey.publicFilename" .token.signMethod) }}
{{- end }}
{{- if and (eq (toString .rbac.allowNoneAuthentication) "false") (not (include "keelson.hasRoot" $)) }}
{{- fail "auth.rbac.allowNoneAuthentication=false, but authentication would be disabled. Set auth.rbac.create=true" }}
{{- end }}
{{- /* The Bitnami chart enables authentication by default, so its users may have set only the password. */}}
{{- if and (or .rbac.rootPassword .rbac.existingSecret) (not (include "keelson.hasRoot" $)) }}
{{- fail "a root password is set, but authentication would be disabled. Set auth.rbac.create=true, or remove the password" }}
{{- end }}
{{- end }}

{{- if and $values.backup.allowUnencrypted $values.backup.encryptTo }}
{{- fail "backup.allowUnencrypted has no effect with backup.encryptTo, and would hide its accidental removal" }}
{{- end }}
{{- with $values.restore }}
{{- if and .generation (not .from) (not $values.backup.location) }}
{{- fail "restore.generation needs a source: set restore.from or backup.location" }}
{{- else if and .revision .time }}
{{- fail "set only one of restore.revision and restore.time" }}
{{- else if and .timeline .history }}
{{- fail "set only one of restore.timeline and its earlier name, restore.history" }}
{{- else if and (or .revision .time .timeline .history) (not .generation) (not .from) }}
{{- fail "restore.revision, restore.time and restore.timeline have no effect without restore.generation" }}
{{- end }}
{{- end }}

{{- $taken := list "initial-cluster" "initial-cluster-state" "initial-cluster-token" "initial-advertise-peer-urls" "auto-promote" "max-learners" "force-new-cluster" "strict-reconfig-check" "rejoin" "config-file" "wal-dir" "backup-dir" "discovery-srv" "discovery-endpoints" }}
{{- range splitList "\n" (include "keelson.flags" .) }}
{{- $taken = append $taken (regexFind "[a-z][-a-z]*" .) }}
{{- end }}
{{- range $values.extraEnvVars }}
{{- if and (hasPrefix "ETCD_" .name) (has (trimPrefix "ETCD_" .name | lower | replace "_" "-") $taken) }}
{{- fail (printf "extraEnvVars: the chart manages %s, and another value could split the cluster or stop its members" .name) }}
{{- end }}
{{- end }}

{{- range $key, $instead := dict "disasterRecovery" "backup.location" "startFromSnapshot" "restore.from" }}
{{- if (get $values $key | default dict).enabled }}
{{- fail (printf "%s is not supported. Use %s" $key $instead) }}
{{- end }}
{{- end }}
{{- range $key := list "configuration" "existingConfigmap" "command" "args" }}
{{- if get $values $key }}
{{- fail (printf "%s is not supported. Set flags as ETCD_ variables in extraEnvVars" $key) }}
{{- end }}
{{- end }}

{{- if .Release.IsUpgrade }}
{{- include "keelson.refuseUpgrade" . }}
{{- end }}
{{- end -}}

{{/* These need "lookup". The guide lists what happens without it. */}}
{{- define "keelson.refuseUpgrade" -}}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- $notes := .metadata.annotations | default dict }}
{{- $peerUrl := get $notes "keelson.dev/peer-url" }}
{{- if and (eq .metadata.name (include "keelson.fullname" $)) (not $peerUrl) }}
{{- fail (printf "the StatefulSet %s is from another chart, and its volumes do not hold Keelson's data. Install Keelson as a new release, and migrate the data" .metadata.name) }}
{{- end }}
{{- if and (eq (get $notes "meta.helm.sh/release-name") $.Release.Name) (eq (get $notes "keelson.dev/chart") $.Chart.Name) }}
{{- if ne $peerUrl (include "keelson.peerUrl" $) }}
{{- fail (printf "the peer URLs would change from %s to %s, and the members would lose their cluster. Names, clusterDomain and auth.peer.secureTransport cannot change. Restore a backup into a new release instead" $peerUrl (include "keelson.peerUrl" $)) }}
{{- end }}
{{- if ne (get $notes "keelson.dev/volumes") (include "keelson.volumes" $) }}
{{- fail (printf "persistence would change from %s to %s, but a StatefulSet cannot change its volumes. See \"Change the volumes\" in the guide" (get $notes "keelson.dev/volumes") (include "keelson.volumes" $)) }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "keelson.storageClass" -}}
{{- $global := .Values.global | default dict -}}
{{- coalesce $global.storageClass .Values.persistence.storageClass $global.defaultStorageClass | default "" -}}
{{- end -}}

{{- define "keelson.volumes" -}}
{{- if .Values.persistence.enabled }}{{ list .Values.persistence.size (include "keelson.storageClass" .) | compact | join "/" }}{{ else }}none{{ end -}}
{{- end -}}
