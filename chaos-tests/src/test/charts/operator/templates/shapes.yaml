{{- $name := .Release.Name }}
{{- if eq .Values.shape "ingress" }}
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: {{ $name }}}
spec: {controller: example.com/ingress}
---
# No pod names it: the controller reads it through the API.
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $name }}}
{{- else if eq .Values.shape "certificates" }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: signers.operators.example.com, labels: {test: operator-charts}}
spec:
  group: operators.example.com
  scope: Cluster
  names: {kind: Signer, plural: signers}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
{{- template "grant" dict "kind" "Role" "metadata" (dict "name" (printf "%s:leader" $name) "namespace" "kube-system") "account" $name "namespace" .Release.Namespace "rule" "{apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create, update]}" }}
{{- else }}
apiVersion: operators.example.com/v1
kind: Scraper
metadata: {name: {{ $name }}}
---
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}, namespace: kube-system}
spec: {clusterIP: None, selector: {k8s-app: kube-dns}, ports: [{port: 9153}]}
{{- end }}
