# Alertmanager's account, and four policies. See docs/guides/alert-policies.md.
apiVersion: v1
kind: ServiceAccount
metadata: {name: alertmanager, namespace: portolan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: alertmanager}
rules:
  - {nonResourceURLs: [/portolan/v1/alerts], verbs: [post]}
  - {apiGroups: [portolan.dev], resources: [memberclusters], verbs: [alert]} # resourceNames limits it to some members
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: alertmanager}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: alertmanager}
subjects: [{kind: ServiceAccount, name: alertmanager, namespace: portolan-system}]
---
apiVersion: portolan.dev/v1alpha1
kind: AlertPolicy
metadata: {name: error-rate}
spec:
  selector: {matchLabels: {alertname: HighErrorRate}}
  actions: {taint: NoSchedule, divertTraffic: true, holdRollouts: true}
---
apiVersion: portolan.dev/v1alpha1
kind: AlertPolicy
metadata: {name: falco}
spec:
  selector: {matchLabels: {source: falco, severity: critical}}
  actions: {taint: NoExecute, divertTraffic: true}
  mode: Report # change this to Enforce once Falco reports nothing harmless as critical
---
apiVersion: portolan.dev/v1alpha1
kind: AlertPolicy
metadata: {name: degraded} # for deploy/prometheus/member-rules.yaml, as is the next one
spec:
  selector:
    matchExpressions:
      - {key: alertname, operator: In, values: [PortolanMemberLatencyAnomaly, PortolanMemberRestartAnomaly, PortolanMemberPacketDrops]}
  actions: {scorePenalty: 50}
---
apiVersion: portolan.dev/v1alpha1
kind: AlertPolicy
metadata: {name: filling-up}
spec:
  selector: {matchLabels: {alertname: PortolanMemberFillingUp}}
  actions: {scorePenalty: 20}
