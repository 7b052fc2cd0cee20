# Divides replicas with KubeFed's arithmetic. Of 10 replicas, aws-frankfurt gets its minimum of 4 and
# half of the other 6. With division Weighted, each member would get 5.
apiVersion: apps/v1
kind: Deployment
metadata: {name: catalog}
spec:
  replicas: 10
  selector: {matchLabels: {app: catalog}}
  template:
    metadata: {labels: {app: catalog}}
    spec:
      containers:
        - name: catalog
          image: busybox:1
          command: [sleep, "86400"]
          resources: {requests: {cpu: 10m, memory: 16Mi}}
---
apiVersion: portolan.dev/v1alpha1
kind: PlacementPolicy
metadata: {name: catalog}
spec:
  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: catalog}]
  replicas:
    mode: Divide
    division: KubeFed
    perCluster:
      - {clusters: {clusterNames: [aws-frankfurt]}, weight: 1, min: 4}
      - {clusters: {clusterNames: [gcp-london]}, weight: 1}
