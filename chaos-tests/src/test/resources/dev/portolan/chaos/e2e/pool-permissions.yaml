# What a member's administrator grants to Portolan, and to the operator of OperatorIT.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "portolan:pools.operator.example.com", labels: {portolan.dev/aggregate-to-member: "true"}}
rules:
  - {apiGroups: [operator.example.com], resources: [pools], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions], resourceNames: [pools.operator.example.com], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: pools.operator.example.com}
rules:
  - {apiGroups: [operator.example.com, apps], resources: [pools, pools/status, deployments], verbs: ["*"]}
  - {apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions], resourceNames: [pools.operator.example.com], verbs: [get, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: pools.operator.example.com}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pools.operator.example.com}
subjects: [{kind: ServiceAccount, name: default, namespace: NAMESPACE}]
