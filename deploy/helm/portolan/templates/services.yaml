apiVersion: v1
kind: Service
metadata:
  name: {{ include "portolan.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portolan.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if eq .Values.service.type "LoadBalancer" }}
  # Portolan recognises a member's DNS queries by their source address, which only this policy keeps.
  externalTrafficPolicy: Local
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  {{- end }}
  selector: {{- include "portolan.selector" . | nindent 4 }}
  ports:
    - {name: api, port: 8443}
    - {name: grpc, port: 8444}
    - {name: console, port: 8445}
    {{- with include "portolan.xdsPort" . }}
    - {name: xds, port: {{ . }}}
    {{- end }}
    - {name: dns, port: 1053, protocol: UDP}
    - {name: dns-tcp, port: 1053, protocol: TCP}
---
# Lists every pod, ready or not: for Raft peers, which must find each other to become ready, and for Prometheus.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "portolan.name" . }}-nodes
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/component: nodes
    {{- include "portolan.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "portolan.selector" . | nindent 4 }}
  ports:
    - {name: metrics, port: 9153}
    {{- if eq .Values.engine "embedded" }}
    - {name: raft, port: 7443}
    {{- end }}
