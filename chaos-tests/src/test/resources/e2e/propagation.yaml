# The objects of PropagationIT. TestNamespace.withPods expands the pod templates.
apiVersion: v1
kind: ConfigMap
metadata: {name: text}
data: {value: "ready \U0001F680 \x7f\x85\x9f \u2028 \ufeff\uffff\0\t\\ud83d # /"}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: books}
spec: {volumeName: books, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: scratch}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: front}
spec: {type: LoadBalancer, loadBalancerClass: example.org/test, ports: [{port: 80, nodePort: 30081}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: front}
spec:
  ingressClassName: test
  tls: [{secretName: certificate}]
  defaultBackend: {service: {name: front, port: {number: 80}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: vault}
spec:
  replicas: 0
  selector: {matchLabels: {app: vault}}
  template:
    metadata: {labels: {app: vault}}
    spec:
      serviceAccountName: vault
      containers: [{name: main, image: "busybox:1"}]
      volumes: [{name: store, csi: {driver: example.org, nodePublishSecretRef: {name: csi}}}]
---
apiVersion: v1
kind: List
items:
  - {apiVersion: v1, kind: ServiceAccount, metadata: {name: vault}, imagePullSecrets: [{name: registry}]}
  - {apiVersion: v1, kind: Secret, metadata: {name: certificate}}
  - {apiVersion: v1, kind: Secret, metadata: {name: csi}}
  - {apiVersion: v1, kind: Secret, metadata: {name: registry}}
  - {apiVersion: v1, kind: Secret, metadata: {name: unused}}
  - {apiVersion: apps/v1, kind: Deployment, metadata: {name: scaled}, spec: {replicas: 2, PODS(scaled)}}
  - {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: 2, serviceName: db, PODS(db)}}
  - {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: node}, spec: {PODS(node)}}
