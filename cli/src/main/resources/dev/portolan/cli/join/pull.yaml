# An agent in pull mode also keeps its key, reads its join token, and requests tokens for the control cluster.
apiVersion: v1
kind: Secret
metadata: {name: portolan-agent, namespace: portolan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: portolan-agent-pull, namespace: portolan-system}
rules:
  - {apiGroups: [""], resources: [secrets], resourceNames: [portolan-agent], verbs: [get, patch]}
  - {apiGroups: [""], resources: [secrets], resourceNames: [portolan-join-token], verbs: [get]}
  - {apiGroups: [""], resources: [serviceaccounts/token], resourceNames: [portolan], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: portolan-agent-pull, namespace: portolan-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: portolan-agent-pull}
subjects: [{kind: ServiceAccount, name: portolan-agent, namespace: portolan-system}]
