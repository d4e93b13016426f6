{{- $etcd := printf "%s-etcd" .Release.Name }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: expected
data:
  objects: service/{{ $etcd }} service/{{ $etcd }}-headless statefulset/{{ $etcd }}
  secret: {{ template "common.names.fullname" .Subcharts.etcd }}
  host: {{ $etcd }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.etcd.clusterDomain }}:{{ .Values.etcd.service.port }}
