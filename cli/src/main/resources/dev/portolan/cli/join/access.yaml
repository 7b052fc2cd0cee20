# The ServiceAccount as which the control cluster acts in a member, and its permissions. docs/guides/member-clusters.md explains them.
apiVersion: v1
kind: ServiceAccount
metadata: {name: portolan, namespace: portolan-system}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "portolan:member"}
rules:
  # Inventory and status
  - {apiGroups: [""], resources: [nodes, pods, events], verbs: [get, list, watch]}
  - {apiGroups: [apps], resources: [controllerrevisions], verbs: [list, watch]}
  - {apiGroups: [storage.k8s.io], resources: [storageclasses, csistoragecapacities], verbs: [get, list, watch]}
  - {apiGroups: [""], resources: [limitranges], verbs: [list, watch]}
  - {apiGroups: [node.k8s.io], resources: [runtimeclasses], verbs: [list, watch]}
  - {apiGroups: [resource.k8s.io], resources: [resourceslices], verbs: [list, watch]}
  - {apiGroups: [topology.node.k8s.io], resources: [noderesourcetopologies], verbs: [list, watch]}
  - {apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions], verbs: [get, list, watch]}
  # Propagation
  - {apiGroups: [""], resources: [namespaces], verbs: [get, list, watch, create, patch, delete]}
  - apiGroups: [""]
    resources: [pods, podtemplates, replicationcontrollers, configmaps, secrets, services, serviceaccounts, persistentvolumeclaims, persistentvolumes]
    verbs: [get, list, watch, create, patch, delete]
  - {apiGroups: [apps], resources: [deployments, statefulsets, daemonsets, replicasets], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [batch], resources: [jobs, cronjobs], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [batch], resources: [cronjobs/status], verbs: [patch]}
  - {apiGroups: [autoscaling], resources: [horizontalpodautoscalers], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [networking.k8s.io], resources: [ingresses, networkpolicies], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [resource.k8s.io], resources: [deviceclasses, resourceclaims, resourceclaimtemplates], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [scheduling.k8s.io], resources: [priorityclasses], verbs: [get, list, watch, create, patch, delete]}
  # kubectl logs, exec, attach, cp, port-forward, debug and top, evictions, resizes and proxies, through the control cluster
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - {apiGroups: [""], resources: [pods/exec, pods/attach, pods/portforward], verbs: [get, create]}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
  - {apiGroups: [""], resources: [pods/ephemeralcontainers, pods/resize], verbs: [patch]}
  - {apiGroups: [""], resources: [pods/proxy], verbs: [get, create, update, patch, delete]}
  - {apiGroups: [metrics.k8s.io], resources: [nodes, pods], verbs: [list]}
  # Conversion webhooks of custom kinds
  - {apiGroups: [""], resources: [services/proxy], verbs: [create]}
  # Service discovery
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [multicluster.x-k8s.io], resources: [serviceexports, serviceimports], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [multicluster.x-k8s.io], resources: [serviceexports/status, serviceimports/status], verbs: [patch]}
  - {apiGroups: [gateway.networking.k8s.io], resources: [gateways, httproutes, grpcroutes], verbs: [list, watch]}
  # Cluster inventory
  - {apiGroups: [about.k8s.io], resources: [clusterproperties], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [multicluster.x-k8s.io], resources: [clusterprofiles], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [multicluster.x-k8s.io], resources: [clusterprofiles/status], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "portolan:member"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "portolan:member"}
subjects: [{kind: ServiceAccount, name: portolan, namespace: portolan-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "portolan:member-extensions"}
aggregationRule:
  clusterRoleSelectors: [{matchLabels: {portolan.dev/aggregate-to-member: "true"}}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "portolan:member-extensions"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "portolan:member-extensions"}
subjects: [{kind: ServiceAccount, name: portolan, namespace: portolan-system}]
---
# The identity as which the control cluster checks that a deleted namespace is empty. It has no token. Without this role, namespaces stay.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "portolan:namespace-inspector"}
rules:
  - {apiGroups: ["*"], resources: ["*"], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "portolan:namespace-inspector"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "portolan:namespace-inspector"}
subjects: [{kind: ServiceAccount, name: namespace-inspector, namespace: portolan-system}]
---
# For kubectl top and autoscalers in a member without metrics-server. It opens the kubelets' whole API, so delete it if you do not need it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: "portolan:kubelet-metrics"
  labels: {portolan.dev/aggregate-to-member: "true"}
rules:
  - {apiGroups: [""], resources: [nodes/proxy], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: portolan, namespace: portolan-system}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, watch, create, patch]}
  - {apiGroups: [""], resources: [serviceaccounts/token], resourceNames: [portolan], verbs: [create]}
  - {apiGroups: [""], resources: [serviceaccounts], resourceNames: [namespace-inspector], verbs: [impersonate]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: portolan, namespace: portolan-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: portolan}
subjects: [{kind: ServiceAccount, name: portolan, namespace: portolan-system}]
