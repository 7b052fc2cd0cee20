# The validation of the kinds other than pods and volumes. RuleSyntax describes the format.

# Workloads
v1.DeploymentSpec:
  $: selectsTemplate runsForever progressDeadline
  selector: immutable
  replicas: min(0)
  minReadySeconds: min(0)
  revisionHistoryLimit: min(0)
  progressDeadlineSeconds: min(0)
v1.DeploymentStrategy:
  type: at():enum(Recreate,RollingUpdate)
  rollingUpdate: if(type=Recreate):forbidden if(type=RollingUpdate):deploymentRollout
v1.ReplicaSetSpec: {$: selectsTemplate runsForever, selector: immutable, replicas: min(0), minReadySeconds: min(0)}
v1.ReplicationControllerSpec: {$: controllerSelector runsForever, replicas: min(0), minReadySeconds: min(0)}
v1.DaemonSetSpec:
  $: daemonSelector runsForever
  selector: immutable
  minReadySeconds: min(0)
  revisionHistoryLimit: min(0)
v1.DaemonSetUpdateStrategy:
  type: at():enum(RollingUpdate,OnDelete)
  rollingUpdate: if(type=RollingUpdate):daemonRollout
v1.StatefulSet: {metadata.name: optional:dnsLabel}
v1.StatefulSetSpec:
  $: selectsTemplate runsForever claimNames statefulSetUpdate
  replicas: min(0)
  minReadySeconds: min(0)
  serviceName: optional:dnsLabel
  podManagementPolicy: among(OrderedReady,Parallel)
  volumeClaimTemplates: onCreate
  ordinals.start: min(0)
v1.StatefulSetUpdateStrategy:
  type: at():among(RollingUpdate,OnDelete)
  rollingUpdate: if(type=OnDelete):invalid
  rollingUpdate.partition: if(type=RollingUpdate):min(0)
v1.StatefulSetPersistentVolumeClaimRetentionPolicy: {whenDeleted: "enum(Retain,Delete)", whenScaled: "enum(Retain,Delete)"}
v1.Job:
  $: jobSelector jobUpdate onCreate:if(spec.completionMode=Indexed):indexedJobName
  spec.selector: immutable
  spec.completionMode: immutable
  spec.podFailurePolicy: immutable
  spec.backoffLimitPerIndex: immutable
  spec.managedBy: immutable
  spec.successPolicy: immutable
v1.JobSpec:
  $: jobRestartPolicy indexedJob
  parallelism: min(0)
  completions: min(0)
  activeDeadlineSeconds: min(0)
  backoffLimit: min(0)
  backoffLimitPerIndex: min(0) if(completionMode=NonIndexed):invalid unless(completionMode):invalid
  maxFailedIndexes: min(0) if(completionMode=NonIndexed):invalid unless(completionMode):invalid
  successPolicy: unless(completionMode=Indexed):invalid if(completionMode=Indexed):if(completions):successPolicy
  ttlSecondsAfterFinished: min(0)
  completionMode: enum(NonIndexed,Indexed)
  podReplacementPolicy: if(podFailurePolicy):enum(Failed) unless(podFailurePolicy):enum(Failed,TerminatingOrFailed)
  podFailurePolicy: failurePolicy
  managedBy: notEmpty domainPrefixedPath maxLength(63)
v1.PodFailurePolicyRule: {action: "required enum(Count,FailIndex,FailJob,Ignore)"}
v1.PodFailurePolicyOnExitCodesRequirement: {$: exitCodes, operator: "required enum(In,NotIn)"}
v1.PodFailurePolicyOnPodConditionsPattern: {type: qualifiedName, status: "enum(False,True,Unknown)"}
v1.SuccessPolicy: {rules: required}
v1.SuccessPolicyRule: {$: "anyOf(succeededIndexes,succeededCount)", succeededCount: min(0)}
v1.CronJob: {$: cronJobName}
v1.CronJobSpec:
  schedule: required cronSchedule
  timeZone: timeZone
  concurrencyPolicy: enum(Allow,Forbid,Replace)
  startingDeadlineSeconds: min(0)
  successfulJobsHistoryLimit: min(0)
  failedJobsHistoryLimit: min(0)
  jobTemplate.spec.selector: invalid
  jobTemplate.spec.manualSelector: enum(false)

# Scaling and disruption
v1.HorizontalPodAutoscaler: {}
v2.HorizontalPodAutoscalerSpec: {$: replicaBounds, scaleTargetRef: scaleTarget, minReplicas: min(1), maxReplicas: min(1)}
v2.CrossVersionObjectReference: {kind: required pathSegment, name: required pathSegment}
v2.MetricSpec: {$: metricSource, type: any}
v2.ResourceMetricSource: {target: utilizationTarget}
v2.ContainerResourceMetricSource: {name: required containerResourceName, container: required dnsLabel, target: utilizationTarget}
v2.PodsMetricSource: {target.averageValue: present}
v2.ObjectMetricSource: {target.averageValue: unless(target.value):present}
v2.ExternalMetricSource:
  target.averageValue: unless(target.value):present
  target.value: if(target.averageValue):forbidden
v2.MetricIdentifier: {name: required pathSegment, selector: opaque}
v2.MetricTarget:
  type: required always:among(Utilization,Value,AverageValue)
  value: positive
  averageValue: positive
  averageUtilization: min(1)
v2.HPAScalingRules: {policies: required, stabilizationWindowSeconds: "range(0,3600)", selectPolicy: "enum(Disabled,Max,Min)"}
v2.HPAScalingPolicy: {type: "enum(Percent,Pods)", value: min(1), periodSeconds: "range(1,1800)"}
v1.PodDisruptionBudgetSpec:
  minAvailable: if(maxUnavailable):at():invalid countOrPercent(100)
  maxUnavailable: countOrPercent(100)
  unhealthyPodEvictionPolicy: enum(AlwaysAllow,IfHealthyBudget)
v1.PriorityClass: {$: priorityValue, value: frozen, preemptionPolicy: "notEmpty onCreate:enum(PreemptLowerPriority,Never) immutable"}

# Networking
v1.Service:
  metadata.name: optional:serviceName
  status.loadBalancer.ingress: unless(spec.type=LoadBalancer):optional:forbidden
v1.ServiceSpec:
  $: servicePorts serviceType clusterIps serviceWarnings
  type: enum(ClusterIP,ExternalName,LoadBalancer,NodePort)
  selector: labels
  sessionAffinity: enum(ClientIP,None)
  sessionAffinityConfig.clientIP.timeoutSeconds: if(sessionAffinity=ClientIP):range(1,86400)
  externalName: if(type=ExternalName):required if(type=ExternalName):externalName
  externalIPs: each:externalIp
  internalTrafficPolicy: enum(Cluster,Local)
  ipFamilies: each:enum(IPv4,IPv6) unique() if(type=ExternalName):forbidden
  ipFamilyPolicy: enum(PreferDualStack,RequireDualStack,SingleStack) if(type=ExternalName):forbidden
  allocateLoadBalancerNodePorts: unless(type=LoadBalancer):forbidden
  loadBalancerClass: unless(type=LoadBalancer):forbidden if(type=LoadBalancer):qualifiedName
  loadBalancerSourceRanges: unless(type=LoadBalancer):at(LoadBalancerSourceRanges):forbidden sourceRanges
  trafficDistribution: enum(PreferClose,PreferSameZone,PreferSameNode)
v1.ServicePort:
  name: dnsLabel
  port: port
  protocol: enum(SCTP,TCP,UDP)
  targetPort: portOrName
  appProtocol: qualifiedName
v1.Endpoints: {}
v1.EndpointSubset: {$: "anyOf(addresses,notReadyAddresses) portNames"}
v1.EndpointAddress: {ip: always:externalIp, hostname: dnsLabel, nodeName: subdomain}
core.v1.EndpointPort: {name: dnsLabel, port: port, protocol: "enum(SCTP,TCP,UDP)", appProtocol: qualifiedName}
v1.IngressSpec: {$: ingressRoutes, ingressClassName: subdomain}
v1.IngressRule: {host: ingressHost}
v1.IngressTLS: {hosts: each:wildcardHost, secretName: subdomain}
v1.HTTPIngressRuleValue: {paths: required}
v1.HTTPIngressPath: {$: ingressPath, pathType: "present enum(Exact,ImplementationSpecific,Prefix)", backend: opaque}
v1.IngressBackend: {$: ingressBackend, service: opaque}
v1.APIService: {$: apiService}
v1.APIServiceSpec:
  group: required subdomain
  version: required dnsLabel
  groupPriorityMinimum: range(1,20000)
  versionPriority: range(1,1000)
  caBundle: unless(service):invalid
  insecureSkipTLSVerify: unless(service):invalid if(caBundle):invalid
apiregistration.v1.ServiceReference: {namespace: required, name: required, port: port}
v1.IngressClassSpec: {controller: required maxLength(250) domainPrefixedPath immutable}
v1.IngressClassParametersReference:
  apiGroup: subdomain
  kind: required pathSegment
  name: required pathSegment
  scope: enum(Cluster,Namespace)
  namespace: if(scope=Namespace):present if(scope=Namespace):dnsLabel if(scope=Cluster):forbidden
v1.NetworkPolicySpec: {policyTypes: "atMost(2) each:enum(Ingress,Egress)"}
v1.NetworkPolicyPort: {$: portRange, protocol: "enum(TCP,UDP,SCTP)", port: portOrName}
v1.NetworkPolicyPeer: {$: networkPeer}
v1.IPBlock: {$: ipBlock}

# Devices
v1.DeviceClassSpec: {selectors: maxItems(32), config: maxItems(32)}
v1.DeviceClassConfiguration: {opaque: present}
resource.v1.ResourceClaim: {spec: immutable}
v1.ResourceClaimTemplate: {spec: immutable}
v1.ResourceClaimTemplateSpec: {metadata.labels: labels, metadata.annotations: annotations}
v1.DeviceClaim: {$: deviceClaim, requests: maxItems(32) unique(name), constraints: maxItems(32), config: maxItems(32)}
v1.DeviceRequest: {$: deviceRequest, name: always:dnsLabel, firstAvailable: maxItems(8) unique(name)}
v1.ExactDeviceRequest:
  deviceClassName: required subdomain
  selectors: maxItems(32)
  allocationMode: enum(All,ExactCount)
  count: if(allocationMode=ExactCount):min(1) if(allocationMode=All):invalid
v1.DeviceSubRequest:
  name: always:dnsLabel
  deviceClassName: required subdomain
  selectors: maxItems(32)
  allocationMode: enum(All,ExactCount)
  count: if(allocationMode=ExactCount):min(1) if(allocationMode=All):invalid
v1.DeviceSelector: {cel: present}
v1.CELDeviceSelector: {expression: always:deviceSelector}
v1.DeviceConstraint:
  requests: maxItems(32) unique
  matchAttribute: unless(distinctAttribute):required optional:deviceAttribute maxLength(96)
v1.DeviceClaimConfiguration: {requests: maxItems(32) unique, opaque: present}
v1.OpaqueDeviceConfiguration: {driver: required always:driverName maxLength(63), parameters: present driverData}

# Configuration and access
v1.ConfigMap: {$: configMapData}
v1.Secret: {$: secretData, type: immutable}
v1.ServiceAccount: {}
v1.Namespace: {spec.finalizers: namespaceFinalizers}
v1.LimitRangeSpec: {limits: unique(type)}
v1.LimitRangeItem: {$: limitRangeItem, type: any}
v1.ResourceQuotaSpec:
  hard: quotaLimits
  scopes: each:at():quotaScope immutable
v1.ScopedResourceSelectorRequirement:
  scopeName: at(^scopeName):always:quotaScope
  operator: at(^operator):always:among(In,NotIn,Exists,DoesNotExist)
  values: if(operator=In,NotIn):at(^values):required if(operator=Exists,DoesNotExist):at(^values):unset
v1.LeaseSpec: {leaseDurationSeconds: min(1), leaseTransitions: min(0)}
v1.Role: {rules: each:namespacedRule}
v1.ClusterRole: {rules: each:clusterRule}
v1.AggregationRule: {clusterRoleSelectors: required each:usableSelector}
v1.RoleBinding: {roleRef: immutable, roleRef.kind: "enum(Role,ClusterRole)"}
v1.ClusterRoleBinding: {roleRef: immutable, roleRef.kind: enum(ClusterRole), subjects: each:clusterSubject}
v1.PolicyRule: {verbs: required}
v1.RoleRef: {apiGroup: enum(rbac.authorization.k8s.io), kind: any, name: required pathSegment}
rbac.v1.Subject:
  kind: enum(ServiceAccount,User,Group)
  name: required if(kind=ServiceAccount):subdomain
  apiGroup: if(kind=ServiceAccount):enum() if(kind=User,Group):enum(rbac.authorization.k8s.io)
