{{- if .Values.networkPolicy.enabled }}
# Outgoing traffic is not limited: the members' API servers can be anywhere.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "portolan.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portolan.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "portolan.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8443}, {port: 8444}, {port: 8445}, {port: 1053, protocol: UDP}, {port: 1053, protocol: TCP}{{ with include "portolan.xdsPort" . }}, {port: {{ . }}}{{ end }}]
      {{- with .Values.networkPolicy.clients }}
      from: {{ toJson . }}
      {{- end }}
    - ports: [{port: 9153}]
      {{- with .Values.networkPolicy.monitoring }}
      from: {{ toJson . }}
      {{- end }}
    {{- if eq .Values.engine "embedded" }}
    - ports: [{port: 7443}]
      from:
        - podSelector:
            matchLabels: {{- include "portolan.selector" . | nindent 14 }}
    {{- end }}
{{- end }}
