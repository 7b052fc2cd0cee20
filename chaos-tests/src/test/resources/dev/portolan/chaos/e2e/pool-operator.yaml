# The operator of OperatorIT. Its preferred version, v2, is not the storage version.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: pools.operator.example.com}
spec:
  group: operator.example.com
  scope: Namespaced
  names: {kind: Pool, plural: pools}
  conversion:
    strategy: Webhook
    webhook:
      conversionReviewVersions: [v1]
      clientConfig: {caBundle: Cg==, service: {namespace: NAMESPACE, name: operator, path: /convert}}
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.readyReplicas}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, properties: {size: {type: integer}}}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
    - name: v2
      served: true
      storage: false
      subresources:
        status: {}
        scale: {specReplicasPath: .spec.workers, statusReplicasPath: .status.readyReplicas}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, properties: {workers: {type: integer}}}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: portolan.dev/v1alpha1
kind: ClusterPlacementPolicy
metadata: {name: pools.operator.example.com}
spec:
  resourceSelectors: [{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, name: pools.operator.example.com}]
  clusterAffinity: {clusterNames: [alpha, beta]}
---
apiVersion: portolan.dev/v1alpha1
kind: ResourceInterpreter
metadata: {name: pools.operator.example.com}
spec: {requests: "{'cpu': '10m'}"}
---
apiVersion: v1
kind: Service
metadata: {name: operator}
spec: {selector: {app: operator}, ports: [{port: 443, targetPort: 8443}]}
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
          args: [-cp, "/opt/portolan/portolan.jar:/operator/*", dev.portolan.chaos.e2e.PoolOperator]
          volumeMounts: [{name: operator, mountPath: /operator}]
          readinessProbe: {tcpSocket: {port: 8443}, periodSeconds: 2}
