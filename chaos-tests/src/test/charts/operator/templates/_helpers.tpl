{{/* A role and its binding. Takes kind, metadata, rule, and the account's name and namespace. */}}
{{- define "grant" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ .kind }}
metadata: {{ toJson .metadata }}
rules: [{{ .rule }}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ .kind }}Binding
metadata: {{ toJson .metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ .kind }}, name: {{ quote .metadata.name }}}
subjects: [{kind: ServiceAccount, name: {{ .account }}, namespace: {{ .namespace }}}]
{{- end }}
