# The validation of what controllers report: statuses and Events. RuleSyntax describes the format.

v1.DeploymentStatus:
  $: counts
  updatedReplicas: notAbove(replicas)
  readyReplicas: notAbove(replicas)
  availableReplicas: notAbove(replicas,readyReplicas)
  collisionCount: neverFalls
v1.StatefulSetStatus:
  $: counts
  currentReplicas: notAbove(replicas)
  updatedReplicas: notAbove(replicas)
  readyReplicas: notAbove(replicas)
  availableReplicas: notAbove(replicas,readyReplicas)
  collisionCount: neverFalls
v1.ReplicaSetStatus: {$: counts, fullyLabeledReplicas: notAbove(replicas), readyReplicas: notAbove(replicas), availableReplicas: "notAbove(replicas,readyReplicas)"}
v1.ReplicationControllerStatus: {$: counts, fullyLabeledReplicas: notAbove(replicas), readyReplicas: notAbove(replicas), availableReplicas: "notAbove(replicas,readyReplicas)"}
v1.DaemonSetStatus: {$: counts, collisionCount: neverFalls}
v1.JobStatus:
  $: counts jobOutcome jobProgress
  ready: notAbove(active)
  failed: neverFalls
  completedIndexes: unless(/spec.completionMode=Indexed):optional:invalid
  failedIndexes: unless(/spec.backoffLimitPerIndex):invalid
v1.UncountedTerminatedPods: {succeeded: each:notBlank, failed: each:notBlank}
v1.PodStatus:
  $: podReferences
  containerStatuses: staysTerminated
  initContainerStatuses: staysTerminated
  ephemeralContainerStatuses: staysTerminated
  resources: opaque
  nominatedNodeName: optional:subdomain
  observedGeneration: min(0)
  qosClass: onceSet
  extendedResourceClaimStatus: opaque
  podIPs: onePerFamily
  hostIPs: onePerFamily
  resourceClaimStatuses: unique(name)
v1.PodIP: {ip: at():always:ip}
v1.HostIP: {ip: at():always:ip}
v1.PodCondition: {type: at(Type):always:qualifiedName, observedGeneration: min(0)}
v1.PodResourceClaimStatus: {resourceClaimName: at(name):subdomain}
v1.ContainerStatus: {resources: opaque, state: opaque, lastState: opaque, allocatedResourcesStatus: opaque, user.linux: if(/spec.os.name=windows):forbidden}
v1.LinuxContainerUser: {uid: "range(0,2147483647)", gid: "range(0,2147483647)", supplementalGroups: "each:range(0,2147483647)"}
v2.HorizontalPodAutoscalerStatus: {currentReplicas: min(0), desiredReplicas: min(0), currentMetrics: opaque}
v1.PodDisruptionBudgetStatus: {disruptionsAllowed: min(0), currentHealthy: min(0), desiredHealthy: min(0), expectedPods: min(0), conditions: unique(type)}
v1.LoadBalancerIngress:
  ip: if(/spec.type=LoadBalancer):optional:ip
  hostname: if(/spec.type=LoadBalancer):optional:ingressHost
  ipMode: if(ip=):forbidden unless(ip=):enum(Proxy,VIP)
v1.IngressLoadBalancerIngress: {ip: optional:ip, hostname: optional:ingressHost}
v1.ServiceStatus: {conditions: opaque}
v1.PersistentVolumeClaimStatus:
  capacity: values:nonNegative
  allocatedResources: storageKeys values:nonNegative
  allocatedResourceStatuses: storageKeys values:at():enum(ControllerResizeInProgress,ControllerResizeInfeasible,NodeResizePending,NodeResizeInProgress,NodeResizeInfeasible)
v1.ResourceQuotaStatus: {hard: quotaLimits, used: quotaLimits}
v1.NamespaceStatus: {phase: "unless(/metadata.deletionTimestamp):at(Phase):optional:among(Active) if(/metadata.deletionTimestamp):at(Phase):always:among(Terminating)"}
v1.ValidatingAdmissionPolicyStatus: {conditions: unique(type)}
v1.ExpressionWarning: {fieldRef: always:warnedField}
v1.APIServiceCondition: {status: "always:enum(True,False,Unknown)"}
v1.ResourceClaimStatus: {$: claimStatus, allocation: onceSet, reservedFor: "maxItems(256) unique(uid) unless(allocation):optional:forbidden"}
v1.DeviceAllocationResult: {results: maxItems(32), config: maxItems(64)}
v1.DeviceRequestAllocationResult:
  request: any
  driver: required always:driverName maxLength(63)
  pool: required poolName maxLength(253)
  device: always:dnsLabel
v1.DeviceAllocationConfiguration: {source: "required enum(FromClaim,FromClass)", requests: maxItems(32) unique, opaque: present}
v1.AllocatedDeviceStatus:
  driver: required always:driverName maxLength(63)
  pool: required poolName maxLength(253)
  device: always:dnsLabel
  conditions: maxItems(8) unique(type)
  data: driverData
v1.NetworkDeviceData: {interfaceName: maxLength(256), hardwareAddress: maxLength(128), ips: maxItems(16) unique each:interfaceAddress}
v1.Condition:
  type: always:qualifiedName
  status: always:enum(False,True,Unknown)
  observedGeneration: min(0)
  lastTransitionTime: required
  reason: required conditionReason maxLength(1024)
  message: maxLength(32768)

core.v1.Event:
  $: eventNamespace
  reportingComponent: if(eventTime):required if(eventTime):qualifiedName
  reportingInstance: if(eventTime):required if(eventTime):atMostChars(128)
  action: if(eventTime):required if(eventTime):atMostChars(128)
  reason: if(eventTime):required if(eventTime):atMostChars(128)
  message: if(eventTime):atMostChars(1024)
# These rules see the core Event, as in Kubernetes.
events.v1.Event:
  metadata.name: onCreate:optional:subdomain
  eventTime: onCreate:required immutable
  type: onCreate:always:among(Normal,Warning) immutable
  firstTimestamp: onCreate:unset immutable
  lastTimestamp: onCreate:unset immutable
  count: onCreate:unset immutable
  source: onCreate:unset immutable
  involvedObject: immutable
  related: immutable
  action: immutable
  reason: immutable
  message: immutable
  reportingComponent: immutable
  reportingInstance: immutable
events.v1.EventSeries: {count: always:min(2)}
