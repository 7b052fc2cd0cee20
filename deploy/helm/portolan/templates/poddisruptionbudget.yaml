apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "portolan.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portolan.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "portolan.selector" . | nindent 6 }}
