{{- $name := .Release.Name }}
apiVersion: v1
kind: ServiceAccount
metadata: {name: {{ $name }}}
{{- template "grant" dict "kind" "ClusterRole" "metadata" (dict "name" $name) "account" $name "namespace" .Release.Namespace "rule" "{apiGroups: [operators.example.com], resources: [scrapers, alarms, signers], verbs: ['*']}" }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ $name }}}
spec:
  replicas: 2
  selector: {matchLabels: {app: {{ $name }}}}
  template:
    metadata: {labels: {app: {{ $name }}}}
    spec:
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: 0
      # The pods start only in a member where the hook has created this Secret.
      volumes: [{name: tls, secret: {secretName: {{ $name }}-tls}}]
      containers: [{name: main, image: "busybox:1", command: [sleep, "9999"], volumeMounts: [{name: tls, mountPath: /tls}]}]
---
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}}
spec: {selector: {app: {{ $name }}}, ports: [{port: 443}]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: {{ $name }}}
webhooks:
  - name: check.operators.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: {service: {name: {{ $name }}, namespace: {{ .Release.Namespace }}}}
    rules: [{apiGroups: [operators.example.com], apiVersions: [v1], resources: [alarms], operations: [CREATE]}]
