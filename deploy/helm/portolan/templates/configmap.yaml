apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "portolan.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portolan.labels" . | nindent 4 }}
data:
  portolan.yaml: | {{- include "portolan.settings" . | nindent 4 }}
