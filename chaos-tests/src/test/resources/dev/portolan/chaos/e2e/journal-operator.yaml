# The operator of ProtectedOperatorIT, with one policy for itself and its objects.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: journals.operator.example.com}
spec:
  group: operator.example.com
  scope: Namespaced
  names: {kind: Journal, plural: journals}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: portolan.dev/v1alpha1
kind: ResourceInterpreter
metadata: {name: journals.operator.example.com}
spec:
  replicasPath: .spec.size
  requests: "{'cpu': '10m'}"
  initContainersPath: .spec.pod.before
  statefulSet: >-
    {'metadata': {'name': object.metadata.name}, 'spec': {'volumeClaimTemplates': [
      {'metadata': {'name': 'data'}, 'spec': {'accessModes': ['ReadWriteOnce'], 'resources': {'requests': {'storage': '16Mi'}}}}]}}
---
apiVersion: portolan.dev/v1alpha1
kind: ReplicationPolicy
metadata: {name: journals.operator.example.com}
spec: {rpo: 9s, fencing: {leaseTtl: 30s}, autoFailover: {enabled: true, after: 5s}}
---
apiVersion: portolan.dev/v1alpha1
kind: PlacementPolicy
metadata: {name: all}
spec:
  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}, {apiVersion: operator.example.com/v1, kind: Journal}]
  clusterAffinity: {clusterNames: [alpha, beta]}
  replicas: {mode: Duplicate}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: operator}
spec:
  selector: {matchLabels: {app: operator}}
  template:
    metadata: {labels: {app: operator}}
    spec:
      terminationGracePeriodSeconds: 0
      volumes: [{name: operator, secret: {secretName: operator}}]
      containers:
        - name: operator
          image: IMAGE
          command: [/opt/java/bin/java, -Xmx128m, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
          args: [-cp, "/opt/portolan/portolan.jar:/operator/*", dev.portolan.chaos.e2e.JournalOperator]
          volumeMounts: [{name: operator, mountPath: /operator}]
