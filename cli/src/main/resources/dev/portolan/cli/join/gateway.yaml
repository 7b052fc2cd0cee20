# The managed gateway. MemberManifests adds the images and the arguments that differ between members.
apiVersion: v1
kind: ServiceAccount
metadata: {name: portolan-gateway, namespace: portolan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: portolan-gateway, namespace: portolan-system}
rules:
  - {apiGroups: [""], resources: [secrets], resourceNames: [portolan-gateway], verbs: [list, watch]}
  - {apiGroups: [""], resources: [configmaps], verbs: [list, watch]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [portolan-agent], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: portolan-gateway, namespace: portolan-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: portolan-gateway}
subjects: [{kind: ServiceAccount, name: portolan-gateway, namespace: portolan-system}]
---
# For clusterset.local, and for the namespace of a calling pod.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "portolan:gateway"}
rules:
  - {apiGroups: [""], resources: [namespaces, services, pods], verbs: [list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
  - {apiGroups: [multicluster.x-k8s.io], resources: [serviceimports], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "portolan:gateway"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "portolan:gateway"}
subjects: [{kind: ServiceAccount, name: portolan-gateway, namespace: portolan-system}]
---
apiVersion: v1
kind: Service
metadata: {name: portolan-gateway, namespace: portolan-system}
spec:
  type: LoadBalancer
  selector: {app.kubernetes.io/name: portolan-gateway}
  ports: [{name: tls, port: 15443}]
---
apiVersion: v1
kind: Service
metadata: {name: portolan-gateway-dns, namespace: portolan-system}
spec:
  selector: {app.kubernetes.io/name: portolan-gateway}
  ports: [{name: dns, port: 1053, protocol: UDP}, {name: dns-tcp, port: 1053, protocol: TCP}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: portolan-gateway, namespace: portolan-system}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app.kubernetes.io/name: portolan-gateway}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: portolan-gateway, namespace: portolan-system}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}
  selector: {matchLabels: {app.kubernetes.io/name: portolan-gateway}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: portolan-gateway}
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: "tmp,no-token"}
    spec:
      serviceAccountName: portolan-gateway
      priorityClassName: portolan-agent
      enableServiceLinks: false
      terminationGracePeriodSeconds: 300 # for open connections
      nodeSelector: {kubernetes.io/os: linux}
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app.kubernetes.io/name: portolan-gateway}}}
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: agent
          args: [gateway-agent, --pod-addresses=$(POD_ADDRESSES)]
          env:
            - {name: POD_ADDRESSES, valueFrom: {fieldRef: {fieldPath: status.podIPs}}}
            - {name: MALLOC_ARENA_MAX, value: "1"}
            - name: JDK_JAVA_OPTIONS
              value: >-
                -Xms24m -Xmx320m -Xmn8m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=2 -XX:-UsePerfData
                -XX:+UseCompactObjectHeaders -XX:TrimNativeHeapInterval=20000
          readinessProbe: {httpGet: {port: 8181, path: /ready}, periodSeconds: 2, timeoutSeconds: 10}
          resources: {requests: {cpu: 50m, memory: 180Mi}, limits: {memory: 512Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: tmp, mountPath: /tmp}, {name: shared, mountPath: /run/gateway}]
        - name: haproxy
          command:
            - sh
            - -c
            - until [ -e /run/gateway/haproxy.cfg ]; do sleep 1; done; exec haproxy -W -db -S /run/gateway/master.sock -f /run/gateway/haproxy.cfg
          ports: [{name: tls, containerPort: 15443}, {name: metrics, containerPort: 8404}]
          # Not a readiness probe, which any pod could fail by filling this port.
          startupProbe: {httpGet: {port: metrics, path: /}, periodSeconds: 2, failureThreshold: 1800}
          # Serves until no node sends to this pod. The image's stop signal then lets the open connections end.
          lifecycle: {preStop: {exec: {command: [sleep, "15"]}}}
          resources: {requests: {cpu: 100m, memory: 64Mi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: shared, mountPath: /run/gateway}
            - {name: no-token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
      volumes:
        - {name: no-token, emptyDir: {}}
        - {name: tmp, emptyDir: {sizeLimit: 64Mi}}
        - {name: shared, emptyDir: {medium: Memory, sizeLimit: 128Mi}}
