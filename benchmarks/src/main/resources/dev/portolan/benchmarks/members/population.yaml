# The objects of a full member. MemberPopulation fills in the words between @ signs.
apiVersion: v1
kind: Node
metadata:
  name: node-@NODE@
  uid: "@UID@"
  labels: {kubernetes.io/arch: amd64, kubernetes.io/os: linux, kubernetes.io/hostname: node-@NODE@, node.kubernetes.io/instance-type: m6i.4xlarge}
spec: {providerID: "example:///node-@NODE@"}
status:
  capacity: {cpu: "16", memory: 64Gi, pods: "110"}
  allocatable: {cpu: 15890m, memory: 61Gi, pods: "110"}
  addresses: [{type: InternalIP, address: "@IP@"}]
  conditions: [{type: Ready, status: "True", reason: KubeletReady, lastHeartbeatTime: "2026-01-01T00:00:00Z"}]
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: "@OWNER@", namespace: "@NAMESPACE@", uid: "@OWNER_UID@", creationTimestamp: "2026-01-01T00:00:00Z", labels: {app: "@OWNER@"}}
spec:
  replicas: 10
  selector: {matchLabels: {app: "@OWNER@"}}
  template:
    metadata: {labels: {app: "@OWNER@"}}
    spec:
      containers:
        - name: main
          image: registry.example.org/shop/service:1.42.0
          args: [--listen=:8080, --log-format=json]
          env: [{name: MODE, value: production}, {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
          envFrom: [{configMapRef: {name: "@OWNER@"}}]
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /ready, port: http}}
          resources: {requests: {cpu: "@CPU@", memory: 256Mi}, limits: {memory: 512Mi}}
status: {replicas: 10, readyReplicas: 10}
---
apiVersion: v1
kind: Pod
metadata:
  name: "@OWNER@-@POD@"
  generateName: "@OWNER@-"
  namespace: "@NAMESPACE@"
  uid: "@UID@"
  creationTimestamp: "2026-01-01T00:00:00Z"
  labels: {app: "@OWNER@", pod-template-hash: 5d8c7b9f6d}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: "@OWNER@", uid: "@OWNER_UID@", controller: true}]
spec:
  nodeName: node-@NODE@
  serviceAccountName: default
  containers:
    - name: main
      image: registry.example.org/shop/service:1.42.0
      args: [--listen=:8080, --log-format=json]
      env: [{name: MODE, value: production}, {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
      envFrom: [{configMapRef: {name: "@OWNER@"}}]
      ports: [{name: http, containerPort: 8080}]
      readinessProbe: {httpGet: {path: /ready, port: http}}
      resources: {requests: {cpu: "@CPU@", memory: 256Mi}, limits: {memory: 512Mi}}
      volumeMounts: [{name: kube-api-access-@POD@, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}]
  tolerations:
    - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 300}
    - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 300}
  volumes:
    - name: kube-api-access-@POD@
      projected: {sources: [{serviceAccountToken: {path: token}}, {configMap: {name: kube-root-ca.crt, items: [{key: ca.crt, path: ca.crt}]}}]}
status:
  phase: Running
  startTime: "2026-01-01T00:00:00Z"
  podIP: "@IP@"
  podIPs: [{ip: "@IP@"}]
  conditions:
    - {type: Initialized, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}
    - {type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}
    - {type: ContainersReady, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}
    - {type: PodScheduled, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}
  containerStatuses:
    - {name: main, ready: true, started: true, image: "registry.example.org/shop/service:1.42.0", containerID: "containerd://@UID@", state: {running: {startedAt: "2026-01-01T00:00:00Z"}}}
