{{- if and .Values.pdb.create (gt (int .Values.replicaCount) 1) }}
{{- $field := ternary "maxUnavailable" "minAvailable" (empty (toString .Values.pdb.minAvailable)) }}
{{- $value := get .Values.pdb $field | toString | default "1" }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "keelson.metadata" (dict "root" .) | nindent 2 }}
spec:
  {{ $field }}: {{ ternary (quote $value) (atoi $value) (hasSuffix "%" $value) }}
  selector:
    matchLabels: {{- include "keelson.selector" . | nindent 6 }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
{{- $members := dict "podSelector" (dict "matchLabels" (include "keelson.selector" . | fromYaml)) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "keelson.metadata" (dict "root" .) | nindent 2 }}
spec:
  podSelector: {{ toJson $members.podSelector }}
  policyTypes: [Ingress]
  ingress:
    - from: [{{ toJson $members }}]
    - ports: [{port: 2381}]
    - ports: [{port: {{ int .Values.containerPorts.client }}}]
      {{- if not .Values.networkPolicy.allowExternal }}
      from:
        - podSelector:
            matchLabels: {{ dict (printf "%s-client" (include "keelson.fullname" .)) "true" | toJson }}
      {{- end }}
    {{- with .Values.networkPolicy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
