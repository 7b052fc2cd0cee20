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
v1.JobStatus: {$: counts jobOutcome, ready: notAbove(active), failed: neverFalls, succeeded: neverFalls}
v1.PodStatus: {containerStatuses: opaque, initContainerStatuses: opaque, ephemeralContainerStatuses: opaque, resources: opaque, nominatedNodeName: optional:subdomain}
v2.HorizontalPodAutoscalerStatus: {currentReplicas: min(0), desiredReplicas: min(0), currentMetrics: opaque}
v1.PodDisruptionBudgetStatus: {disruptionsAllowed: min(0), currentHealthy: min(0), desiredHealthy: min(0), expectedPods: min(0)}
v1.LoadBalancerIngress:
  ip: if(/spec.type=LoadBalancer):optional:ip
  hostname: if(/spec.type=LoadBalancer):optional:ingressHost
  ipMode: if(ip=):forbidden unless(ip=):enum(Proxy,VIP)
v1.IngressLoadBalancerIngress: {ip: optional:ip, hostname: optional:ingressHost}
v1.PersistentVolumeClaimStatus: {capacity: values:nonNegative}
v1.ResourceQuotaStatus: {hard: values:nonNegative, used: values:nonNegative}

core.v1.Event:
  $: eventNamespace
  reportingComponent: if(eventTime):at(reportingController):required if(eventTime):at(reportingController):qualifiedName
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
  reportingComponent: at(reportingController):immutable
  reportingInstance: immutable
events.v1.EventSeries: {count: always:min(2)}
