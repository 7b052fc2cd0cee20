# Valid manifests that together use the common fields of each kind. The test mutates every field.
# A document with `pod:` is a Deployment with that pod spec, and one with `container:` has that container.
container:
  name: web
  image: registry.example.com:5000/shop/web:1.4
  imagePullPolicy: Always
  command: [/bin/web]
  args: [--verbose]
  workingDir: /srv
  stdin: true
  tty: true
  terminationMessagePath: /tmp/end
  terminationMessagePolicy: FallbackToLogsOnError
  ports: [{name: http, containerPort: 8080, protocol: TCP, hostPort: 8080, hostIP: 10.0.0.1}, {containerPort: 53, protocol: UDP}]
  resources:
    requests: {cpu: 250m, memory: 64Mi, ephemeral-storage: 1Gi, example.com/gpu: "1"}
    limits: {cpu: "1", memory: 128Mi, example.com/gpu: "1"}
  resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}]
---
container:
  env:
    - {name: MODE, value: fast}
    - {name: POD, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.name}}}
    - {name: LIMIT, valueFrom: {resourceFieldRef: {containerName: web, resource: limits.memory, divisor: 1Mi}}}
    - {name: COLOUR, valueFrom: {configMapKeyRef: {name: settings, key: colour, optional: true}}}
    - {name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password, optional: false}}}
    - {name: APP, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}
  envFrom: [{prefix: APP_, configMapRef: {name: settings, optional: true}}, {secretRef: {name: login}}]
---
container:
  livenessProbe:
    httpGet: {path: /healthz, port: http, scheme: HTTPS, host: localhost, httpHeaders: [{name: X-Probe, value: live}]}
    initialDelaySeconds: 5
    timeoutSeconds: 2
    periodSeconds: 20
    successThreshold: 1
    failureThreshold: 4
    terminationGracePeriodSeconds: 10
  readinessProbe: {tcpSocket: {port: 8080}, successThreshold: 2}
  startupProbe: {grpc: {port: 9000, service: health}, successThreshold: 1}
  lifecycle: {postStart: {exec: {command: [/bin/warm]}}, preStop: {sleep: {seconds: 5}}}
---
container:
  securityContext:
    runAsUser: 1000
    runAsGroup: 1000
    runAsNonRoot: true
    privileged: false
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    procMount: Default
    capabilities: {add: [NET_BIND_SERVICE], drop: [ALL]}
    seccompProfile: {type: Localhost, localhostProfile: profiles/web.json}
    appArmorProfile: {type: RuntimeDefault}
    seLinuxOptions: {level: "s0:c1"}
---
pod:
  restartPolicy: Always
  terminationGracePeriodSeconds: 60
  dnsPolicy: None
  dnsConfig: {nameservers: [10.0.0.10], searches: [shop.svc.cluster.local], options: [{name: ndots, value: "2"}]}
  nodeSelector: {disk: ssd}
  nodeName: node-1
  serviceAccountName: web
  automountServiceAccountToken: false
  enableServiceLinks: false
  shareProcessNamespace: true
  hostIPC: true
  hostname: web
  subdomain: shop
  schedulerName: packer
  priorityClassName: high
  runtimeClassName: gvisor
  preemptionPolicy: Never
  os: {name: linux}
  imagePullSecrets: [{name: registry}]
  hostAliases: [{ip: 10.0.0.2, hostnames: [db.example.com]}]
  readinessGates: [{conditionType: example.com/ready}]
  schedulingGates: [{name: example.com/quota}]
  securityContext:
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 2000
    fsGroupChangePolicy: OnRootMismatch
    supplementalGroups: [3000]
    sysctls: [{name: net.core.somaxconn, value: "1024"}]
    seccompProfile: {type: RuntimeDefault}
---
pod:
  hostNetwork: true
  nodeSelector: {beta.kubernetes.io/os: linux}
  containers: [{name: web, image: web, ports: [{containerPort: 80, hostPort: 80}]}]
  initContainers:
    - {name: proxy, image: "proxy:latest", restartPolicy: Always, readinessProbe: {exec: {command: [ready]}}}
    - {name: migrate, image: "migrate@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"}
---
pod:
  tolerations:
    - {key: dedicated, operator: Equal, value: shop, effect: NoExecute, tolerationSeconds: 30}
    - {operator: Exists}
  topologySpreadConstraints:
    - maxSkew: 1
      minDomains: 2
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: DoNotSchedule
      nodeAffinityPolicy: Honor
      nodeTaintsPolicy: Ignore
      labelSelector: {matchLabels: {app: web}}
      matchLabelKeys: [pod-template-hash]
---
pod:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
          - matchExpressions: [{key: disk, operator: In, values: [ssd]}]
            matchFields: [{key: metadata.name, operator: NotIn, values: [node-1]}]
      preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 10, preference: {matchExpressions: [{key: cores, operator: Gt, values: ["4"]}]}}
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - {topologyKey: zone, namespaces: [shop], labelSelector: {matchExpressions: [{key: app, operator: In, values: [db]}]}}
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}, namespaceSelector: {}}
---
pod:
  containers:
    - name: web
      image: web:1
      volumeMounts: [{name: cache, mountPath: /cache, subPath: web, readOnly: true, mountPropagation: None}]
      volumeDevices: [{name: data, devicePath: /dev/data}]
  volumes:
    - {name: cache, emptyDir: {medium: Memory, sizeLimit: 1Gi}}
    - {name: data, persistentVolumeClaim: {claimName: data, readOnly: true}}
---
pod:
  volumes:
    - {name: settings, configMap: {name: settings, defaultMode: 256, optional: true, items: [{key: a, path: a.conf, mode: 256}]}}
    - {name: login, secret: {secretName: login, defaultMode: 256, items: [{key: a, path: a}]}}
    - {name: logs, hostPath: {path: /var/log, type: Directory}}
    - {name: shared, nfs: {server: nfs.example.com, path: /export}}
    - {name: vault, csi: {driver: secrets.csi.k8s.io, readOnly: true, volumeAttributes: {class: vault}}}
    - name: info
      downwardAPI:
        items:
          - {path: labels, mode: 256, fieldRef: {fieldPath: metadata.labels}}
          - {path: cpu, resourceFieldRef: {containerName: web, resource: limits.cpu}}
---
pod:
  volumes:
    - name: all
      projected:
        defaultMode: 256
        sources:
          - serviceAccountToken: {path: token, audience: vault, expirationSeconds: 7200}
          - configMap: {name: settings, items: [{key: a, path: a}]}
          - secret: {name: login}
    - name: scratch
      ephemeral:
        volumeClaimTemplate:
          metadata: {labels: {use: scratch}}
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
pod:
  topologySpreadConstraints: [{maxSkew: 1, topologyKey: failure-domain.beta.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule}]
  affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: beta.kubernetes.io/os, operator: Exists}]}}]}}
  volumes:
    - {name: nested, secret: {secretName: login, items: [{key: a, path: a}, {key: b, path: a/b}]}}
    - {name: all, projected: {sources: [{secret: {name: login, items: [{key: a, path: a/b}]}}, {configMap: {name: settings, items: [{key: a, path: a}]}}]}}
    - {name: git, gitRepo: {repository: example.com/shop, directory: shop}}
    - {name: gce, gcePersistentDisk: {pdName: disk, partition: 1}}
    - {name: aws, awsElasticBlockStore: {volumeID: disk, partition: 1}}
    - {name: iscsi, iscsi: {targetPortal: 10.0.0.1, iqn: "iqn.2026-01.com.example:disk", lun: 1, chapAuthSession: true, secretRef: {name: login}}}
    - {name: fc, fc: {targetWWNs: [a], lun: 1}}
    - {name: azure, azureDisk: {diskName: disk, diskURI: "https://example.com/disk", cachingMode: None}}
    - {name: cinder, cinder: {volumeID: disk, secretRef: {name: login}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web}, annotations: {example.com/owner: shop}, finalizers: [example.com/keep]}
spec:
  replicas: 3
  minReadySeconds: 5
  revisionHistoryLimit: 3
  progressDeadlineSeconds: 120
  paused: true
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 10%}}
  selector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: In, values: [front]}]}
  template:
    metadata: {labels: {app: web, tier: front}, annotations: {example.com/scrape: "true"}}
    spec: {containers: [{name: web, image: "web:1"}]}
status: {observedGeneration: 1, replicas: 3, updatedReplicas: 3, readyReplicas: 2, availableReplicas: 2, unavailableReplicas: 1, collisionCount: 1, conditions: [{type: Available, status: "True"}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 3
  serviceName: db
  minReadySeconds: 5
  revisionHistoryLimit: 3
  podManagementPolicy: Parallel
  ordinals: {start: 1}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 1}}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Retain}
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {restartPolicy: Always, containers: [{name: db, image: "db:1", volumeMounts: [{name: data, mountPath: /data}]}]}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], storageClassName: fast, resources: {requests: {storage: 10Gi}}}
status: {observedGeneration: 1, replicas: 3, currentReplicas: 3, updatedReplicas: 3, readyReplicas: 2, availableReplicas: 2}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  minReadySeconds: 5
  revisionHistoryLimit: 3
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 10%, maxSurge: 0}}
  selector: {matchLabels: {app: agent}}
  template: {metadata: {labels: {app: agent}}, spec: {restartPolicy: Always, containers: [{name: agent, image: agent}]}}
status: {currentNumberScheduled: 1, desiredNumberScheduled: 1, numberMisscheduled: 1, numberReady: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web}
spec:
  replicas: 2
  minReadySeconds: 5
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}
status: {replicas: 2, fullyLabeledReplicas: 2, readyReplicas: 2, availableReplicas: 2}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: web}
spec: {replicas: 2, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1", env: [{name: A}], resources: {limits: {memory: 100m}}}]}}}
status: {replicas: 2, readyReplicas: 2}
---
apiVersion: batch/v1
kind: Job
metadata: {name: import}
spec:
  parallelism: 2
  completions: 4
  backoffLimit: 3
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 60
  suspend: false
  podReplacementPolicy: Failed
  podFailurePolicy:
    rules:
      - {action: FailJob, onExitCodes: {containerName: import, operator: In, values: [42]}}
      - {action: Ignore, onPodConditions: [{type: DisruptionTarget, status: "True"}]}
  template: {spec: {restartPolicy: Never, activeDeadlineSeconds: 60, containers: [{name: import, image: "import:1"}]}}
status:
  startTime: "2026-01-31T12:00:00Z"
  completionTime: "2026-01-31T13:00:00Z"
  succeeded: 4
  active: 0
  ready: 0
  terminating: 0
  conditions: [{type: SuccessCriteriaMet, status: "True"}, {type: Complete, status: "True"}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: shards}
spec:
  completionMode: Indexed
  completions: 4
  backoffLimitPerIndex: 1
  maxFailedIndexes: 2
  manualSelector: true
  selector: {matchLabels: {job: shards}}
  template: {metadata: {labels: {job: shards}}, spec: {restartPolicy: OnFailure, containers: [{name: shard, image: "shard:1"}]}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec:
  schedule: "*/15 2-4 1,15 JAN-jun mon"
  timeZone: Europe/Berlin
  concurrencyPolicy: Forbid
  suspend: true
  startingDeadlineSeconds: 60
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 2
  jobTemplate:
    metadata: {labels: {app: report}}
    spec: {backoffLimit: 1, template: {spec: {restartPolicy: OnFailure, containers: [{name: report, image: "report:1"}]}}}
---
apiVersion: v1
kind: Pod
metadata: {name: shell}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 600
  containers: [{name: shell, image: "shell:1", resources: {limits: {cpu: 500m}}, ports: [{containerPort: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  type: ClusterIP
  selector: {app: web}
  sessionAffinity: ClientIP
  sessionAffinityConfig: {clientIP: {timeoutSeconds: 60}}
  internalTrafficPolicy: Local
  trafficDistribution: PreferClose
  publishNotReadyAddresses: true
  ipFamilyPolicy: SingleStack
  ipFamilies: [IPv4]
  externalIPs: [192.0.2.1]
  ports: [{name: http, port: 80, targetPort: http, protocol: TCP, appProtocol: http}, {name: dns, port: 53, targetPort: 5353, protocol: UDP}]
---
apiVersion: v1
kind: Service
metadata: {name: public}
spec:
  type: LoadBalancer
  selector: {app: web}
  externalTrafficPolicy: Local
  allocateLoadBalancerNodePorts: true
  loadBalancerClass: example.com/balancer
  loadBalancerSourceRanges: [192.0.2.0/24]
  ports: [{port: 443}]
status: {loadBalancer: {ingress: [{ip: 192.0.2.1, ipMode: VIP}, {hostname: shop.example.com}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: node}, spec: {type: NodePort, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: db}, spec: {clusterIP: None, selector: {app: db}, ports: [{port: 5432}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: alias}, spec: {type: ExternalName, externalName: db.example.com}, status: {loadBalancer: {ingress: [{hostname: db}]}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  ingressClassName: nginx
  defaultBackend: {resource: {apiGroup: example.com, kind: Bucket, name: assets}}
  tls: [{hosts: [shop.example.com], secretName: shop-tls}]
  rules:
    - host: shop.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
          - {path: /api, pathType: ImplementationSpecific, backend: {service: {name: api, port: {name: http}}}}
status: {loadBalancer: {ingress: [{ip: 192.0.2.1, hostname: shop.example.com}]}}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: differential}
spec: {controller: example.com/ingress, parameters: {apiGroup: example.com, kind: Settings, name: main, scope: Namespace, namespace: shop}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec:
  podSelector: {matchLabels: {app: web}}
  policyTypes: [Ingress, Egress]
  ingress: [{from: [{namespaceSelector: {matchLabels: {team: shop}}, podSelector: {}}], ports: [{port: http}]}]
  egress: [{to: [{ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}], ports: [{protocol: UDP, port: 5000, endPort: 6000}]}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 10
  metrics:
    - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}
    - {type: ContainerResource, containerResource: {name: memory, container: web, target: {type: AverageValue, averageValue: 1Gi}}}
    - {type: Pods, pods: {metric: {name: requests}, target: {type: AverageValue, averageValue: "100"}}}
    - {type: External, external: {metric: {name: queue}, target: {type: Value, value: "30"}}}
    - type: Object
      object: {describedObject: {apiVersion: v1, kind: Service, name: web}, metric: {name: hits}, target: {type: Value, value: 1k}}
  behavior:
    scaleDown: {stabilizationWindowSeconds: 60, selectPolicy: Min, policies: [{type: Pods, value: 1, periodSeconds: 60}]}
status: {currentReplicas: 2, desiredReplicas: 2}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {minAvailable: 50%, unhealthyPodEvictionPolicy: AlwaysAllow, selector: {matchLabels: {app: web}}}
status: {disruptionsAllowed: 1, currentHealthy: 2, desiredHealthy: 1, expectedPods: 2}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: db}, spec: {maxUnavailable: 1}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: fast
  volumeMode: Block
  volumeName: disk-1
  resources: {requests: {storage: 10Gi}}
  selector: {matchLabels: {disk: ssd}}
  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: nightly}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: differential}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Delete
  storageClassName: fast
  volumeMode: Filesystem
  mountOptions: [noatime]
  csi: {driver: disk.example.com, volumeHandle: disk-1, fsType: ext4}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a]}]}]}}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: differential}
provisioner: disk.example.com
parameters: {type: ssd}
reclaimPolicy: Retain
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a]}]}]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
  finalizers: [example.com/keep]
  ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: 0b1c5e2a-0000-4000-8000-000000000001, controller: true}]
data: {colour: blue}
binaryData: {logo: aGVsbG8=}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: fixed}, immutable: true, data: {size: large}}
---
{apiVersion: v1, kind: Secret, metadata: {name: login}, immutable: true, data: {user: YWRtaW4=}, stringData: {password: secret}}
---
{apiVersion: v1, kind: Secret, metadata: {name: pull}, type: kubernetes.io/dockerconfigjson, stringData: {.dockerconfigjson: '{"auths":{}}'}}
---
{apiVersion: v1, kind: Secret, metadata: {name: basic}, type: kubernetes.io/basic-auth, data: {username: YWRtaW4=}}
---
{apiVersion: v1, kind: Secret, metadata: {name: ssh}, type: kubernetes.io/ssh-auth, data: {ssh-privatekey: a2V5}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: web}, automountServiceAccountToken: false, imagePullSecrets: [{name: pull}]}
---
{apiVersion: v1, kind: Namespace, metadata: {name: differential-seed, labels: {team: shop}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: differential-held}, spec: {finalizers: [example.com/hold]}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: "shop:reader"}
rules: [{apiGroups: [""], resources: [configmaps], resourceNames: [settings], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: differential}
rules: [{nonResourceURLs: [/metrics], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: readers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
subjects: [{kind: User, name: alice, apiGroup: rbac.authorization.k8s.io}, {kind: Group, name: shop}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: differential}
roleRef: {kind: ClusterRole, name: differential}
subjects: [{kind: ServiceAccount, name: web, namespace: shop}]
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: differential}
spec: {selectors: [{cel: {expression: "device.driver == 'gpu.example.com'"}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: differential}
spec: {devices: {requests: [{name: gpu, firstAvailable: [{name: all, deviceClassName: gpu, allocationMode: All}]}], config: [{requests: [gpu/all], opaque: {driver: a.io, parameters: {}}}]}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: differential}
spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu, count: 2}}]}}}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: differential}
value: 1000
description: For the shop
preemptionPolicy: Never
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: leader}
spec: {holderIdentity: web-0, leaseDurationSeconds: 15, leaseTransitions: 2, renewTime: "2026-01-31T12:00:00.000000Z"}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: shop}
spec: {hard: {services: "100", requests.nvidia.com/gpu: "4"}}
---
apiVersion: v1
kind: LimitRange
metadata: {name: shop}
spec: {limits: [{type: Container, min: {cpu: 10m}, max: {cpu: "2"}, default: {cpu: "1"}, defaultRequest: {cpu: 100m}}]}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: differential}
template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "nginx:1"}]}}
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: differential}
handler: runsc
overhead: {podFixed: {cpu: 100m}}
scheduling: {nodeSelector: {sandbox: "true"}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: differential}
driverName: csi.example.com
parameters: {iops: "3000"}
---
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: {name: old}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: old}, minReplicas: 2, maxReplicas: 10, targetCPUUtilizationPercentage: 60}
---
apiVersion: v1
kind: Endpoints
metadata: {name: manual}
subsets:
  - addresses: [{ip: 10.0.0.1, hostname: web, nodeName: node-1}]
    ports: [{name: dns, port: 53, protocol: UDP}, {name: http, port: 80, appProtocol: http}]
---
apiVersion: v1
kind: Event
metadata: {name: "shop:reader.1"}
involvedObject: {kind: Role, name: "shop:reader", namespace: differential-rules}
reason: Bound
message: The role is in use
type: Normal
count: 2
source: {component: binder}
---
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: web.1}
regarding: {kind: Deployment, name: web, namespace: differential-rules}
eventTime: "2026-01-31T12:00:00.000000Z"
series: {count: 2, lastObservedTime: "2026-01-31T12:00:01.000000Z"}
reportingController: example.com/scaler
reportingInstance: scaler-0
action: Scale
reason: Scaled
note: Two replicas
type: Normal
---
container:
  lifecycle: {postStart: {httpGet: {port: 80}}, preStop: {tcpSocket: {port: 80}}}
  securityContext: {appArmorProfile: {type: Localhost, localhostProfile: web}}
---
pod:
  hostUsers: false
  overhead: {cpu: 100m}
  resources: {requests: {cpu: "1"}, limits: {cpu: "2", memory: 1Gi}}
  resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]
  securityContext: {seLinuxChangePolicy: Recursive, supplementalGroupsPolicy: Strict}
  containers:
    - name: web
      image: web:1
      resources: {requests: {cpu: 500m}, limits: {cpu: "2"}, claims: [{name: gpu, request: large}]}
      volumeMounts: [{name: cache, mountPath: /cache, subPathExpr: $(KEY), readOnly: true, recursiveReadOnly: Enabled}]
  volumes: [{name: cache, emptyDir: {}}]
---
pod:
  os: {name: windows}
  hostNetwork: true
  securityContext: {windowsOptions: {hostProcess: true, runAsUserName: 'NT AUTHORITY\SYSTEM', gmsaCredentialSpecName: web, gmsaCredentialSpec: "{}"}}
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - {topologyKey: zone, labelSelector: {matchLabels: {app: web}}, matchLabelKeys: [tier], mismatchLabelKeys: [tenant]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: leader}
spec:
  completionMode: Indexed
  completions: 4
  managedBy: example.com/queue
  successPolicy: {rules: [{succeededIndexes: "0,2-3", succeededCount: 1}]}
  template: {spec: {restartPolicy: Never, containers: [{name: shard, image: "shard:1"}]}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: clone}
spec:
  accessModes: [ReadWriteOncePod]
  volumeAttributesClassName: gold
  resources: {requests: {storage: 10Gi}}
  dataSourceRef: {apiGroup: example.com, kind: Image, name: base}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: differential-sum}
aggregationRule: {clusterRoleSelectors: [{matchLabels: {example.com/part: "true"}}]}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: scoped}
spec: {hard: {cpu: "4"}, scopes: [Terminating], scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [high]}]}}
---
apiVersion: v1
kind: LimitRange
metadata: {name: ratio}
spec: {limits: [{type: Pod, maxLimitRequestRatio: {cpu: "4"}}, {type: PersistentVolumeClaim, max: {storage: 1Ti}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: pair}
spec:
  metadata: {labels: {app: web}}
  spec:
    devices:
      requests: [{name: gpu, exactly: {deviceClassName: gpu}}]
      constraints: [{requests: [gpu], matchAttribute: example.com/numa}]
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: differential-tolerant}
handler: runsc
scheduling: {tolerations: [{key: sandbox, operator: Exists}]}
---
pod:
  hostPID: true
  setHostnameAsFQDN: true
  serviceAccount: web
  securityContext: {appArmorProfile: {type: Unconfined}}
---
{apiVersion: v1, kind: Service, metadata: {name: pinned}, spec: {type: LoadBalancer, loadBalancerIP: 192.0.2.7, ports: [{port: 80}]}}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: chosen}
spec: {minReadySeconds: 5, selector: {app: web}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "web:1"}]}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: eager}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: eager}
  maxReplicas: 10
  metrics: [{type: External, external: {metric: {name: queue, selector: {matchLabels: {topic: orders}}}, target: {type: AverageValue, averageValue: "30"}}}]
  behavior: {scaleUp: {policies: [{type: Percent, value: 100, periodSeconds: 15}]}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: differential-bound}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteMany]
  claimRef: {namespace: shop, name: data}
  volumeAttributesClassName: gold
  csi:
    driver: disk.example.com
    volumeHandle: disk-2
    nodePublishSecretRef: {namespace: shop, name: login}
    controllerPublishSecretRef: {namespace: shop, name: login}
    controllerExpandSecretRef: {namespace: shop, name: login}
    nodeExpandSecretRef: {namespace: shop, name: login}
    nodeStageSecretRef: {namespace: shop, name: login}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: differential-host}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /data}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: legacy}, secrets: [{name: token}]}
---
apiVersion: v1
kind: Endpoints
metadata: {name: starting}
subsets: [{notReadyAddresses: [{ip: 10.0.0.2, targetRef: {kind: Pod, name: web}}], ports: [{port: 80}]}]
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: differential-configured}
spec: {config: [{opaque: {driver: a.io, parameters: {}}}]}
---
apiVersion: v1
kind: Event
metadata: {name: web.2}
involvedObject: {kind: Deployment, name: web, namespace: differential-rules}
eventTime: "2026-01-31T12:00:00.000000Z"
reportingComponent: example.com/scaler
reportingInstance: scaler-0
action: Scale
reason: Scaled
