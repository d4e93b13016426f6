{{- $monitor := .Values.metrics.podMonitor }}
{{- $rule := .Values.metrics.prometheusRule }}
{{- $cluster := printf "%s/%s" .Release.Namespace (include "keelson.fullname" .) }}
{{- if $monitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{- include "keelson.metadata" (dict "root" . "namespace" $monitor.namespace "labels" $monitor.additionalLabels) | nindent 2 }}
spec:
  namespaceSelector:
    matchNames: [{{ .Release.Namespace | quote }}]
  selector:
    matchLabels: {{- include "keelson.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      {{- range $field, $value := pick $monitor "interval" "scrapeTimeout" }}
      {{- if $value }}
      {{ $field }}: {{ quote $value }}
      {{- end }}
      {{- end }}
      # The labels that the dashboard and the alert rules use.
      relabelings:
        - {action: replace, targetLabel: job, replacement: keelson}
        - {action: replace, targetLabel: keelson_cluster, replacement: {{ quote $cluster }}}
        - {action: replace, targetLabel: member, sourceLabels: [__meta_kubernetes_pod_name]}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
        {{- with $monitor.relabelings }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- if $rule.enabled }}
{{- /* Each metric is limited to this release, because other releases and etcd have the same metric names. */}}
{{- $groups := (.Files.Get "files/alerts.yml" | fromYaml).groups }}
{{- range $groups }}
{{- range .rules }}
{{- $plain := replace "{job=\"keelson\"}" "" .expr }}
{{- /* A pod that has never run is not a member yet. */}}
{{- if eq .alert "KeelsonMemberMissing" }}
{{- $plain = printf "%s or count(up) < %d" $plain (int $.Values.replicaCount) }}
{{- end }}
{{- $_ := set . "expr" (regexReplaceAll "\\b(up|(etcd|keelson|process)_\\w+)\\b" $plain (printf "${1}{keelson_cluster=%q}" $cluster)) }}
{{- $_ := set . "labels" (merge (dict "keelson_cluster" $cluster) (.labels | default dict)) }}
{{- end }}
{{- end }}
{{- with $rule.rules }}
{{- $groups = append $groups (dict "name" "extra" "rules" .) }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "keelson.metadata" (dict "root" . "namespace" ($rule.namespace | default $monitor.namespace) "labels" ($rule.additionalLabels | default $monitor.additionalLabels)) | nindent 2 }}
spec:
  groups: {{- toYaml $groups | nindent 4 }}
{{- end }}
{{- end }}
