apiVersion: v1
kind: Service
metadata: {{- include "keelson.metadata" (dict "root" . "annotations" .Values.service.annotations) | nindent 2 }}
spec:
  type: {{ .Values.service.type }}
  {{- range $field, $value := pick .Values.service "clusterIP" "loadBalancerSourceRanges" }}
  {{- if $value }}
  {{ $field }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  selector: {{- include "keelson.selector" . | nindent 4 }}
  ports:
    - name: client
      port: {{ include "keelson.servicePort" . }}
      targetPort: client
      {{- if and .Values.service.nodePorts.client (ne .Values.service.type "ClusterIP") }}
      nodePort: {{ int .Values.service.nodePorts.client }}
      {{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- include "keelson.metadata" (dict "root" . "name" "-headless") | nindent 2 }}
spec:
  clusterIP: None
  # Members must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {{- include "keelson.selector" . | nindent 4 }}
  ports:
    - {name: client, port: {{ int .Values.containerPorts.client }}, targetPort: client}
    # A service mesh routes only declared ports. Waiting pods ask each other on the metrics port.
    - {name: peer, port: 2380, targetPort: peer, appProtocol: tcp}
    - {name: status, port: 2381, targetPort: metrics, appProtocol: tcp}
