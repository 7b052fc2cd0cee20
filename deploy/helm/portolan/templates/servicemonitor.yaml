{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "portolan.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- merge (include "portolan.labels" . | fromYaml) .Values.serviceMonitor.labels | toYaml | nindent 4 }}
spec:
  # Gives the series the label job="portolan".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/component: nodes
      {{- include "portolan.selector" . | nindent 6 }}
  endpoints:
    # Some series have their own label `namespace`, which the pod's must not replace.
    - {port: metrics, interval: {{ .Values.serviceMonitor.interval }}, honorLabels: true}
{{- end }}
