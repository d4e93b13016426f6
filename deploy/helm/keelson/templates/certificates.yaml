{{- $name := include "keelson.fullname" . }}
{{- range $port := list "client" "peer" }}
{{- $tls := include "keelson.tls" (list $ $port) | fromYaml }}
{{- if $tls.issued }}
{{- $ca := printf "%s-%s-ca" $name $port }}
{{- if not $.Values.certManager.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "keelson.metadata" (dict "root" $ "name" (printf "-%s-self" $port)) | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "keelson.metadata" (dict "root" $ "name" (printf "-%s-ca" $port)) | nindent 2 }}
spec:
  isCA: true
  commonName: {{ $ca }}
  secretName: {{ $ca }}
  duration: 87600h
  # A renewed CA with the same key still verifies the certificates in use.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: {{ $name }}-{{ $port }}-self, kind: Issuer}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {{- include "keelson.metadata" (dict "root" $ "name" (printf "-%s-ca" $port)) | nindent 2 }}
spec:
  ca: {secretName: {{ $ca }}}
{{- end }}
{{- $hosts := list (printf "*.%s" (include "keelson.domain" $)) }}
{{- if eq $port "client" }}
{{- $service := printf "%s.%s" $name $.Release.Namespace }}
{{- $hosts = concat $hosts (list $name $service (printf "%s.svc" $service) (printf "%s.svc.%s" $service $.Values.clusterDomain) "localhost") $.Values.certManager.extraDnsNames }}
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "keelson.metadata" (dict "root" $ "name" (printf "-%s" $port)) | nindent 2 }}
spec:
  secretName: {{ $tls.secret }}
  commonName: {{ $name }}-{{ $port }}
  dnsNames: {{- toYaml $hosts | nindent 4 }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {{ $.Values.certManager.issuerRef | default (dict "name" $ca "kind" "Issuer") | toJson }}
{{- end }}
{{- end }}
