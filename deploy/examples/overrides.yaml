# The example of docs/guides/overrides.md.
apiVersion: v1
kind: Namespace
metadata: {name: news}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: news}
data: {currency: USD}
---
# Only an override refers to this Secret, and that is enough for it to follow the workload.
apiVersion: v1
kind: Secret
metadata: {name: consent, namespace: news}
stringData: {key: example-key}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: news}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: web
          image: busybox:1
          command: [sleep, "86400"]
          envFrom: [{configMapRef: {name: settings}}]
          resources: {requests: {cpu: 10m, memory: 16Mi}}
---
# Override policies come first, so that no copy starts without them.
apiVersion: portolan.dev/v1alpha1
kind: OverridePolicy
metadata: {name: settings, namespace: news}
spec:
  resourceSelectors: [{apiVersion: v1, kind: ConfigMap, name: settings}]
  overrides:
    - name: euro
      clusters: {labelSelector: {matchLabels: {area: eu}}}
      jsonPatch: [{op: replace, path: /data/currency, value: EUR}]
---
apiVersion: portolan.dev/v1alpha1
kind: OverridePolicy
metadata: {name: web, namespace: news}
spec:
  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}]
  overrides:
    - name: identity
      env: [{name: MEMBER, valueExpression: cluster.name}]
    - name: europe
      clusters: {labelSelector: {matchLabels: {area: eu}}}
      images: [{container: web, registry: docker.io/library}]
      env: [{name: CONSENT_KEY, valueFrom: {secretKeyRef: {name: consent, key: key}}}]
      labels: {set: {regulation: gdpr}}
---
apiVersion: portolan.dev/v1alpha1
kind: PlacementPolicy
metadata: {name: web, namespace: news}
spec:
  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: web}]
  replicas: {mode: Divide, division: Even}
