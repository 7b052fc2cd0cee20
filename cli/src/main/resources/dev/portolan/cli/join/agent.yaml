# The agent. MemberManifests adds the image and the arguments that differ between members.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: portolan-agent}
value: 1000000000
description: Keeps Portolan's agent running in a full cluster.
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: portolan-agent, namespace: portolan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: portolan-agent, namespace: portolan-system}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [portolan-agent], verbs: [create, patch]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [portolan-agent], verbs: [create, patch]}
  - {apiGroups: [""], resources: [configmaps], verbs: [get, list, watch]}
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create, patch]
    resourceNames: [portolan-summary,
                    portolan-summary-0, portolan-summary-1, portolan-summary-2, portolan-summary-3,
                    portolan-summary-4, portolan-summary-5, portolan-summary-6, portolan-summary-7,
                    portolan-summary-8, portolan-summary-9, portolan-summary-10, portolan-summary-11,
                    portolan-summary-12, portolan-summary-13, portolan-summary-14, portolan-summary-15]
  - {apiGroups: [""], resources: [services], resourceNames: [portolan-agent], verbs: [get]}
  # The agent gives the control cluster its tokens: always in pull mode, and in push mode while no leader renews its Lease.
  - {apiGroups: [""], resources: [secrets], resourceNames: [portolan-agent], verbs: [get, patch]}
  - {apiGroups: [""], resources: [secrets], resourceNames: [portolan-join-token], verbs: [get]}
  - {apiGroups: [""], resources: [serviceaccounts/token], resourceNames: [portolan], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get]}
---
# The agent's key.
apiVersion: v1
kind: Secret
metadata: {name: portolan-agent, namespace: portolan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: portolan-agent, namespace: portolan-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: portolan-agent}
subjects: [{kind: ServiceAccount, name: portolan-agent, namespace: portolan-system}]
---
# The agent counts these, so that the control cluster need not watch them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "portolan:agent"}
rules:
  - {apiGroups: [""], resources: [nodes, pods], verbs: [list, watch]}
  - {apiGroups: [resource.k8s.io], resources: [deviceclasses, resourceclaims, resourceslices], verbs: [list, watch]}
  - {apiGroups: [topology.node.k8s.io], resources: [noderesourcetopologies], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "portolan:agent"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "portolan:agent"}
subjects: [{kind: ServiceAccount, name: portolan-agent, namespace: portolan-system}]
---
apiVersion: v1
kind: Service
metadata: {name: portolan-agent, namespace: portolan-system}
spec:
  type: NodePort
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: portolan-agent}
  ports: [{name: probe, port: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: portolan-agent, namespace: portolan-system}
spec:
  replicas: 1
  selector: {matchLabels: {app.kubernetes.io/name: portolan-agent}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: portolan-agent}
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp}
    spec:
      serviceAccountName: portolan-agent
      priorityClassName: portolan-agent
      enableServiceLinks: false
      terminationGracePeriodSeconds: 5
      nodeSelector: {kubernetes.io/os: linux}
      tolerations: # leave a failed node well before the member's workloads would fail over
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: agent
          args: [agent, --node-address=$(NODE_ADDRESS)]
          env:
            - {name: NODE_ADDRESS, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: MALLOC_ARENA_MAX, value: "1"}
            - name: JDK_JAVA_OPTIONS
              value: >-
                -Xms16m -Xmx256m -Xmn4m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=1 -XX:-UsePerfData
                -XX:+UseCompactObjectHeaders -XX:TrimNativeHeapInterval=20000
          ports: [{name: probe, containerPort: 8080}]
          startupProbe: {httpGet: {port: probe, path: /healthz}, periodSeconds: 1, failureThreshold: 300}
          # In pull mode, a new agent replaces the old one only after it has reached the control cluster.
          readinessProbe: {httpGet: {port: probe, path: /readyz}, periodSeconds: 3, timeoutSeconds: 10}
          livenessProbe: {httpGet: {port: probe, path: /healthz}, periodSeconds: 20, timeoutSeconds: 10}
          resources: {requests: {cpu: 50m, memory: 150Mi}, limits: {memory: 500Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: tmp, mountPath: /tmp}, {name: member, mountPath: /etc/portolan}]
      volumes:
        - {name: tmp, emptyDir: {sizeLimit: 64Mi}}
        - {name: member, configMap: {name: portolan-member}}
