# Answers for clusterset.local from the member's own imports, while the control cluster does not. MemberManifests adds the image and the Corefile.
apiVersion: v1
kind: ServiceAccount
metadata: {name: portolan-standby-dns, namespace: portolan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "portolan:standby-dns"}
rules:
  - {apiGroups: [""], resources: [namespaces, services], verbs: [list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
  - {apiGroups: [multicluster.x-k8s.io], resources: [serviceimports], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "portolan:standby-dns"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "portolan:standby-dns"}
subjects: [{kind: ServiceAccount, name: portolan-standby-dns, namespace: portolan-system}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: portolan-standby-dns, namespace: portolan-system}
---
apiVersion: v1
kind: Service
metadata: {name: portolan-standby-dns, namespace: portolan-system}
spec:
  selector: {app.kubernetes.io/name: portolan-standby-dns}
  ports: [{name: dns, port: 1053, protocol: UDP}, {name: dns-tcp, port: 1053, protocol: TCP}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: portolan-standby-dns, namespace: portolan-system}
spec: # without replicas, so that a later join keeps the number that an administrator sets
  selector: {matchLabels: {app.kubernetes.io/name: portolan-standby-dns}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: portolan-standby-dns}
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp}
    spec:
      serviceAccountName: portolan-standby-dns
      priorityClassName: portolan-agent
      enableServiceLinks: false
      terminationGracePeriodSeconds: 5
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: resolver
          args: [dns, --corefile=/etc/portolan/Corefile, --state=/tmp/dns.state]
          env:
            - {name: MALLOC_ARENA_MAX, value: "1"}
            - name: JDK_JAVA_OPTIONS
              value: >-
                -Xms16m -Xmx256m -Xmn4m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=1 -XX:-UsePerfData
                -XX:+UseCompactObjectHeaders -XX:TrimNativeHeapInterval=20000
          readinessProbe: {httpGet: {port: 8181, path: /ready}, periodSeconds: 3, timeoutSeconds: 10}
          resources: {requests: {cpu: 10m, memory: 150Mi}, limits: {memory: 450Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: tmp, mountPath: /tmp}, {name: corefile, mountPath: /etc/portolan}]
      volumes:
        - {name: tmp, emptyDir: {sizeLimit: 64Mi}}
        - {name: corefile, configMap: {name: portolan-standby-dns}}
