# For the charts of operators: CRDs and their objects, webhooks, and roles with any permission.
# With escalate and bind, the control cluster can make anybody an administrator of this member.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "portolan:member-operators"
rules:
  - {apiGroups: ["*"], resources: ["*"], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [rbac.authorization.k8s.io], resources: [roles, clusterroles], verbs: [escalate, bind]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "portolan:member-operators"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "portolan:member-operators"}
subjects: [{kind: ServiceAccount, name: portolan, namespace: portolan-system}]
