apiVersion: apps/v1
kind: {{ ternary "Deployment" "StatefulSet" (eq .Values.engine "etcd") }}
metadata:
  name: {{ include "portolan.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portolan.labels" . | nindent 4 }}
spec:
  replicas: {{ ternary 1 .Values.replicas .Values.restore }}
  # Gives load balancers time to find a new pod before the next one stops.
  minReadySeconds: 5
  selector:
    matchLabels: {{- include "portolan.selector" . | nindent 6 }}
  template: {{- include "portolan.pod" . | nindent 4 }}
  {{- if eq .Values.engine "etcd" }}
  # With required anti-affinity, there may be no node for an extra pod.
  strategy:
    rollingUpdate: {{ ternary "{maxSurge: 0, maxUnavailable: 1}" "{maxSurge: 1, maxUnavailable: 0}" (eq .Values.antiAffinity "required") }}
  {{- else }}
  serviceName: {{ include "portolan.name" . }}-nodes
  # No pod is ready before a quorum runs.
  podManagementPolicy: Parallel
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ .Values.embedded.size }}}}
        {{- with .Values.embedded.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
  {{- end }}
