# Runs 2 small pods in each member, but 3 larger ones in aws-frankfurt. The scheduler reserves 600m
# there, and the quota refuses a change that would take that member beyond one core.
apiVersion: portolan.dev/v1alpha1
kind: PlacementQuota
metadata: {name: search}
spec:
  perCluster: [{clusters: {clusterNames: [aws-frankfurt]}, hard: {requests.cpu: "1"}}]
---
apiVersion: portolan.dev/v1alpha1
kind: OverridePolicy
metadata: {name: search}
spec:
  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: search}]
  overrides:
    - name: busiest
      clusters: {clusterNames: [aws-frankfurt]}
      jsonPatch:
        - {op: replace, path: /spec/replicas, value: 3}
        - {op: replace, path: /spec/template/spec/containers/0/resources/requests/cpu, value: 200m}
---
apiVersion: portolan.dev/v1alpha1
kind: PlacementPolicy
metadata: {name: search}
spec:
  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: search}]
  replicas: {mode: Duplicate}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: search}
spec:
  replicas: 2
  selector: {matchLabels: {app: search}}
  template:
    metadata: {labels: {app: search}}
    spec:
      containers:
        - name: search
          image: busybox:1
          command: [sleep, "86400"]
          resources: {requests: {cpu: 50m, memory: 16Mi}}
