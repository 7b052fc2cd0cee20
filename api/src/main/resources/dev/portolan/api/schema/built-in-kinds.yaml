# The built-in Kubernetes kinds that Portolan serves, in discovery order. BuiltInKinds reads this file,
# and BuiltInColumns documents the fields of a column.

# Columns that several kinds refer to by name. Name and Age are predefined.
sharedColumns:
  - {name: Containers, priority: 1, jsonPath: ".spec.template.spec.containers[*].name", description: Names of each container in the template.}
  - {name: Images, priority: 1, jsonPath: ".spec.template.spec.containers[*].image", description: Images referenced by each container in the template.}
  - {name: Selector, priority: 1, jsonPath: .spec.selector, as: selector, description: Labels that select the pods.}
  - {name: Created At, jsonPath: .metadata.creationTimestamp, description: Creation timestamp.}
  - {name: Role, function: boundRole, description: Role that the binding grants.}
  - {name: Users, priority: 1, function: boundUsers, description: Users in the binding.}
  - {name: Groups, priority: 1, function: boundGroups, description: Groups in the binding.}
  - {name: ServiceAccounts, priority: 1, function: boundServiceAccounts, description: Service accounts in the binding.}

kinds:
  - kind: Namespace
    apiVersion: v1
    plural: namespaces
    scope: Cluster
    shortNames: [ns]
    subresources: [status]
    columns:
      - Name
      - {name: Status, jsonPath: .status.phase, ifAbsent: Active, description: Active or Terminating.}
      - Age

  - kind: Pod
    apiVersion: v1
    plural: pods
    shortNames: [po]
    categories: [all]
    subresources: [status]
    columns:
      - Name
      - {name: Ready, function: podReady, description: Ready containers out of the total.}
      - {name: Status, function: podStatus, description: Aggregate status of the pod.}
      - {name: Restarts, function: podRestarts, description: Number of container restarts.}
      - Age
      - {name: IP, priority: 1, jsonPath: .status.podIP, ifEmpty: "<none>", description: The pod's address.}
      - {name: Node, priority: 1, jsonPath: .spec.nodeName, ifEmpty: "<none>", description: Node that runs the pod.}
      - {name: Nominated Node, priority: 1, jsonPath: .status.nominatedNodeName, ifEmpty: "<none>", description: Node nominated by preemption.}
      - {name: Readiness Gates, priority: 1, function: podReadinessGates, description: Passing readiness gates out of the total.}

  - kind: PodTemplate
    apiVersion: v1
    plural: podtemplates
    columns:
      - Name
      - {name: Containers, jsonPath: ".template.spec.containers[*].name", description: Names of each container in the template.}
      - {name: Images, jsonPath: ".template.spec.containers[*].image", description: Images referenced by each container in the template.}
      - {name: Pod Labels, jsonPath: .template.metadata.labels, as: map, description: Labels of the template.}

  - kind: Node
    apiVersion: v1
    plural: nodes
    scope: Cluster
    shortNames: ["no"]
    subresources: [status]
    columns:
      - Name
      - {name: Status, function: nodeStatus, description: Whether the node is ready and schedulable.}
      - {name: Roles, function: nodeRoles, description: Roles of the node.}
      - Age
      - {name: Version, jsonPath: .status.nodeInfo.kubeletVersion, ifEmpty: "<unknown>", description: The kubelet's version.}
      - {name: Internal-IP, priority: 1, jsonPath: ".status.addresses[?(@.type=='InternalIP')].address", as: first, ifAbsent: "<none>", description: Internal IP address.}
      - {name: External-IP, priority: 1, jsonPath: ".status.addresses[?(@.type=='ExternalIP')].address", as: first, ifAbsent: "<none>", description: External IP address.}
      - {name: OS-Image, priority: 1, jsonPath: .status.nodeInfo.osImage, ifEmpty: "<unknown>", description: Operating system image.}
      - {name: Kernel-Version, priority: 1, jsonPath: .status.nodeInfo.kernelVersion, ifEmpty: "<unknown>", description: Kernel version.}
      - {name: Container-Runtime, priority: 1, jsonPath: .status.nodeInfo.containerRuntimeVersion, ifEmpty: "<unknown>", description: Container runtime and version.}

  - kind: Service
    apiVersion: v1
    plural: services
    shortNames: [svc]
    categories: [all]
    subresources: [status]
    columns:
      - Name
      - {name: Type, jsonPath: .spec.type, ifAbsent: ClusterIP, description: Type of the Service.}
      - {name: Cluster-IP, jsonPath: .spec.clusterIP, ifEmpty: "<none>", description: Cluster-internal IP address.}
      - {name: External-IP, function: serviceExternalIp, description: External addresses.}
      - {name: Port(s), function: servicePorts, description: Exposed ports.}
      - Age
      - {name: Selector, priority: 1, jsonPath: .spec.selector, as: map, description: Labels that select the pods.}

  - kind: Endpoints
    apiVersion: v1
    plural: endpoints
    shortNames: [ep]
    columns:
      - Name
      - {name: Endpoints, function: endpoints, description: Addresses that are ready.}
      - Age

  - kind: ConfigMap
    apiVersion: v1
    plural: configmaps
    shortNames: [cm]
    columns:
      - Name
      - {name: Data, type: integer, function: configMapSize, description: Number of data entries.}
      - Age

  - kind: Secret
    apiVersion: v1
    plural: secrets
    columns:
      - Name
      - {name: Type, jsonPath: .type, ifAbsent: Opaque, description: Type of the Secret.}
      - {name: Data, type: integer, jsonPath: .data, as: count, description: Number of data entries.}
      - Age

  - kind: ServiceAccount
    apiVersion: v1
    plural: serviceaccounts
    shortNames: [sa]
    columns:
      - Name
      - {name: Secrets, type: integer, jsonPath: .secrets, as: count, description: Number of referenced Secrets.}
      - Age

  - kind: PersistentVolume
    apiVersion: v1
    plural: persistentvolumes
    scope: Cluster
    shortNames: [pv]
    subresources: [status]
    columns:
      - Name
      - {name: Capacity, jsonPath: .spec.capacity.storage, description: Capacity of the volume.}
      - {name: Access Modes, jsonPath: .spec.accessModes, as: accessModes, description: Access modes of the volume.}
      - {name: Reclaim Policy, jsonPath: .spec.persistentVolumeReclaimPolicy, description: Action taken when the volume is released.}
      - {name: Status, function: volumePhase, description: Phase of the volume.}
      - {name: Claim, function: volumeClaim, description: Name of the bound claim.}
      - {name: StorageClass, jsonPath: .spec.storageClassName, description: StorageClass of the volume.}
      - {name: VolumeAttributesClass, jsonPath: .spec.volumeAttributesClassName, ifEmpty: "<unset>", description: VolumeAttributesClass of the volume.}
      - {name: Reason, jsonPath: .status.reason, description: Reason for a failure.}
      - Age
      - {name: VolumeMode, priority: 1, jsonPath: .spec.volumeMode, description: Filesystem or Block.}

  - kind: PersistentVolumeClaim
    apiVersion: v1
    plural: persistentvolumeclaims
    shortNames: [pvc]
    subresources: [status]
    columns:
      - Name
      - {name: Status, function: volumePhase, description: Phase of the claim.}
      - {name: Volume, jsonPath: .spec.volumeName, description: Name of the bound volume.}
      - {name: Capacity, jsonPath: .status.capacity.storage, description: Capacity of the bound volume.}
      - {name: Access Modes, jsonPath: .status.accessModes, as: accessModes, description: Access modes of the bound volume.}
      - {name: StorageClass, jsonPath: .spec.storageClassName, description: Requested StorageClass.}
      - {name: VolumeAttributesClass, jsonPath: .spec.volumeAttributesClassName, ifEmpty: "<unset>", description: Requested VolumeAttributesClass.}
      - Age
      - {name: VolumeMode, priority: 1, jsonPath: .spec.volumeMode, description: Filesystem or Block.}

  - kind: Event
    apiVersion: v1
    plural: events
    definition: core.v1.Event
    shortNames: [ev]
    columns:
      - {name: Last Seen, function: eventLastSeen, description: Time since the last occurrence.}
      - {name: Type, jsonPath: .type, description: Normal or Warning.}
      - {name: Reason, jsonPath: .reason, description: Machine-readable reason for the event.}
      - {name: Object, function: eventObject, description: Object that the event is about.}
      - {name: Subobject, priority: 1, jsonPath: .involvedObject.fieldPath, description: Field path within the object.}
      - {name: Source, priority: 1, function: eventSource, description: Component that reported the event.}
      - {name: Message, function: eventMessage, description: Description of the event.}
      - {name: First Seen, priority: 1, function: eventFirstSeen, description: Time since the first occurrence.}
      - {name: Count, priority: 1, function: eventCount, description: Number of occurrences.}
      - {name: Name, priority: 1, jsonPath: .metadata.name, description: Name of the event.}

  - kind: ReplicationController
    apiVersion: v1
    plural: replicationcontrollers
    shortNames: [rc]
    categories: [all]
    subresources: [status, scale]
    columns:
      - Name
      - {name: Desired, type: integer, jsonPath: .spec.replicas, ifAbsent: "1", description: Desired number of pods.}
      - {name: Current, type: integer, jsonPath: .status.replicas, description: Pods that exist.}
      - {name: Ready, type: integer, jsonPath: .status.readyReplicas, description: Pods that are ready.}
      - Age
      - Containers
      - Images
      - {name: Selector, priority: 1, jsonPath: .spec.selector, as: map, description: Labels that select the pods.}

  - kind: LimitRange
    apiVersion: v1
    plural: limitranges
    shortNames: [limits]
    columns: [Name, Created At]

  - kind: ResourceQuota
    apiVersion: v1
    plural: resourcequotas
    shortNames: [quota]
    subresources: [status]
    columns:
      - Name
      - {name: Request, function: quotaRequests, description: Used and allowed resource requests.}
      - {name: Limit, function: quotaLimits, description: Used and allowed resource limits.}
      - Age

  - kind: Deployment
    apiVersion: apps/v1
    plural: deployments
    shortNames: [deploy]
    categories: [all]
    subresources: [status, scale]
    columns:
      - Name
      - {name: Ready, function: readyReplicas, description: Ready pods out of the desired number.}
      - {name: Up-to-date, type: integer, jsonPath: .status.updatedReplicas, description: Pods that have the newest template.}
      - {name: Available, type: integer, jsonPath: .status.availableReplicas, description: Pods that have been ready for minReadySeconds.}
      - Age
      - Containers
      - Images
      - Selector

  - kind: StatefulSet
    apiVersion: apps/v1
    plural: statefulsets
    shortNames: [sts]
    categories: [all]
    subresources: [status, scale]
    columns:
      - Name
      - {name: Ready, function: readyReplicas, description: Ready pods out of the desired number.}
      - Age
      - Containers
      - Images

  - kind: DaemonSet
    apiVersion: apps/v1
    plural: daemonsets
    shortNames: [ds]
    categories: [all]
    subresources: [status]
    columns:
      - Name
      - {name: Desired, type: integer, jsonPath: .status.desiredNumberScheduled, description: Nodes that should run a pod.}
      - {name: Current, type: integer, jsonPath: .status.currentNumberScheduled, description: Nodes that run a pod.}
      - {name: Ready, type: integer, jsonPath: .status.numberReady, description: Pods that are ready.}
      - {name: Up-to-date, type: integer, jsonPath: .status.updatedNumberScheduled, description: Pods that have the newest template.}
      - {name: Available, type: integer, jsonPath: .status.numberAvailable, description: Pods that have been ready for minReadySeconds.}
      - {name: Node Selector, jsonPath: .spec.template.spec.nodeSelector, as: map, description: Labels that nodes must have.}
      - Age
      - Containers
      - Images
      - Selector

  - kind: ReplicaSet
    apiVersion: apps/v1
    plural: replicasets
    shortNames: [rs]
    categories: [all]
    subresources: [status, scale]
    columns:
      - Name
      - {name: Desired, type: integer, jsonPath: .spec.replicas, ifAbsent: "1", description: Desired number of pods.}
      - {name: Current, type: integer, jsonPath: .status.replicas, description: Pods that exist.}
      - {name: Ready, type: integer, jsonPath: .status.readyReplicas, description: Pods that are ready.}
      - Age
      - Containers
      - Images
      - Selector

  - kind: ControllerRevision
    apiVersion: apps/v1
    plural: controllerrevisions
    columns:
      - Name
      - {name: Controller, function: owners, description: Owner of the revision.}
      - {name: Revision, type: integer, jsonPath: .revision, description: Revision number.}
      - Age

  - kind: Job
    apiVersion: batch/v1
    plural: jobs
    categories: [all]
    subresources: [status]
    columns:
      - Name
      - {name: Status, function: jobStatus, description: Status of the job.}
      - {name: Completions, function: jobCompletions, description: Succeeded pods out of the desired completions.}
      - {name: Duration, function: jobDuration, description: Run time of the job.}
      - Age
      - Containers
      - Images
      - Selector

  - kind: CronJob
    apiVersion: batch/v1
    plural: cronjobs
    shortNames: [cj]
    categories: [all]
    subresources: [status]
    columns:
      - Name
      - {name: Schedule, jsonPath: .spec.schedule, description: Schedule in cron format.}
      - {name: Timezone, jsonPath: .spec.timeZone, ifEmpty: "<none>", description: The time zone of the schedule.}
      - {name: Suspend, function: cronJobSuspended, description: Whether new jobs are suspended.}
      - {name: Active, type: integer, jsonPath: .status.active, as: count, description: Number of running jobs.}
      - {name: Last Schedule, jsonPath: .status.lastScheduleTime, as: age, description: Time since the last start.}
      - Age
      - {name: Containers, priority: 1, jsonPath: ".spec.jobTemplate.spec.template.spec.containers[*].name", description: Names of each container in the template.}
      - {name: Images, priority: 1, jsonPath: ".spec.jobTemplate.spec.template.spec.containers[*].image", description: Images referenced by each container.}

  - kind: HorizontalPodAutoscaler
    apiVersion: autoscaling/v2
    plural: horizontalpodautoscalers
    shortNames: [hpa]
    categories: [all]
    subresources: [status]
    columns:
      - Name
      - {name: Reference, function: scaleTarget, description: Workload that is scaled.}
      - {name: Targets, function: autoscalerTargets, description: Current and target metric values.}
      - {name: MinPods, jsonPath: .spec.minReplicas, ifAbsent: "1", description: Minimum number of replicas.}
      - {name: MaxPods, type: integer, jsonPath: .spec.maxReplicas, description: Maximum number of replicas.}
      - {name: Replicas, type: integer, jsonPath: .status.currentReplicas, description: Current number of replicas.}
      - Age

  # Other versions of stored kinds; see KindConversion. They have the columns of the stored version.
  - kind: HorizontalPodAutoscaler
    apiVersion: autoscaling/v1
    plural: horizontalpodautoscalers
    shortNames: [hpa]
    categories: [all]
    subresources: [status]

  - kind: Event
    apiVersion: events.k8s.io/v1
    plural: events
    definition: events.v1.Event

  - kind: Ingress
    apiVersion: networking.k8s.io/v1
    plural: ingresses
    shortNames: [ing]
    subresources: [status]
    columns:
      - Name
      - {name: Class, jsonPath: .spec.ingressClassName, ifEmpty: "<none>", description: Name of the IngressClass.}
      - {name: Hosts, jsonPath: ".spec.rules[*].host", ifAbsent: "*", ifEmpty: "*", description: Host names in the rules.}
      - {name: Address, function: ingressAddresses, description: Load balancer addresses.}
      - {name: Ports, function: ingressPorts, description: Exposed ports.}
      - Age

  - kind: IngressClass
    apiVersion: networking.k8s.io/v1
    plural: ingressclasses
    scope: Cluster
    columns:
      - Name
      - {name: Controller, jsonPath: .spec.controller, description: Controller that implements the class.}
      - {name: Parameters, jsonPath: .spec.parameters.name, ifEmpty: "<none>", description: Name of the parameters object.}
      - Age

  - kind: NetworkPolicy
    apiVersion: networking.k8s.io/v1
    plural: networkpolicies
    shortNames: [netpol]
    columns:
      - Name
      - {name: Pod-Selector, jsonPath: .spec.podSelector, as: selector, description: Pods that the policy applies to.}
      - Age

  - kind: PodDisruptionBudget
    apiVersion: policy/v1
    plural: poddisruptionbudgets
    shortNames: [pdb]
    subresources: [status]
    columns:
      - Name
      - {name: Min Available, jsonPath: .spec.minAvailable, ifEmpty: N/A, description: Minimum number of available pods.}
      - {name: Max Unavailable, jsonPath: .spec.maxUnavailable, ifEmpty: N/A, description: Maximum number of unavailable pods.}
      - {name: Allowed Disruptions, type: integer, jsonPath: .status.disruptionsAllowed, description: Pods that may be evicted now.}
      - Age

  - kind: Role
    apiVersion: rbac.authorization.k8s.io/v1
    plural: roles
    columns: [Name, Created At]

  - kind: RoleBinding
    apiVersion: rbac.authorization.k8s.io/v1
    plural: rolebindings
    columns: [Name, Role, Age, Users, Groups, ServiceAccounts]

  - kind: ClusterRole
    apiVersion: rbac.authorization.k8s.io/v1
    plural: clusterroles
    scope: Cluster
    columns: [Name, Created At]

  - kind: ClusterRoleBinding
    apiVersion: rbac.authorization.k8s.io/v1
    plural: clusterrolebindings
    scope: Cluster
    columns: [Name, Role, Age, Users, Groups, ServiceAccounts]

  - kind: StorageClass
    apiVersion: storage.k8s.io/v1
    plural: storageclasses
    scope: Cluster
    shortNames: [sc]
    columns:
      - {name: Name, format: name, function: storageClassName, description: "Name of the class, marked if it is the default."}
      - {name: Provisioner, jsonPath: .provisioner, description: Provisioner that creates the volumes.}
      - {name: ReclaimPolicy, jsonPath: .reclaimPolicy, ifAbsent: Delete, description: Action taken when a volume is released.}
      - {name: VolumeBindingMode, jsonPath: .volumeBindingMode, ifAbsent: Immediate, description: Timing of provisioning and binding.}
      - {name: AllowVolumeExpansion, jsonPath: .allowVolumeExpansion, ifAbsent: "false", description: Whether volumes can grow.}
      - Age

  - kind: VolumeAttributesClass
    apiVersion: storage.k8s.io/v1
    plural: volumeattributesclasses
    scope: Cluster
    shortNames: [vac]
    columns:
      - Name
      - {name: DriverName, jsonPath: .driverName, description: Driver that applies the attributes.}
      - Age

  - kind: RuntimeClass
    apiVersion: node.k8s.io/v1
    plural: runtimeclasses
    scope: Cluster
    columns:
      - Name
      - {name: Handler, jsonPath: .handler, description: Configuration of the container runtime.}
      - Age

  - kind: CSIDriver
    apiVersion: storage.k8s.io/v1
    plural: csidrivers
    scope: Cluster
    columns:
      - Name
      - {name: AttachRequired, jsonPath: .spec.attachRequired, description: Whether volumes are attached before they are mounted.}
      - {name: Modes, jsonPath: ".spec.volumeLifecycleModes[*]", description: Kinds of volume that the driver supports.}
      - Age

  - kind: EndpointSlice
    apiVersion: discovery.k8s.io/v1
    plural: endpointslices
    columns:
      - Name
      - {name: AddressType, jsonPath: .addressType, description: Type of the endpoint addresses.}
      - {name: Ports, jsonPath: ".ports[*].port", ifAbsent: "*", ifEmpty: "<unset>", description: Endpoint ports.}
      - {name: Endpoints, jsonPath: ".endpoints[*].addresses[*]", ifEmpty: "<unset>", description: Endpoint addresses.}
      - Age

  - kind: Lease
    apiVersion: coordination.k8s.io/v1
    plural: leases
    columns:
      - Name
      - {name: Holder, jsonPath: .spec.holderIdentity, description: Identity of the lease holder.}
      - Age

  - kind: PriorityClass
    apiVersion: scheduling.k8s.io/v1
    plural: priorityclasses
    scope: Cluster
    shortNames: [pc]
    columns:
      - Name
      - {name: Value, type: integer, jsonPath: .value, description: The priority.}
      - {name: Global-Default, jsonPath: .globalDefault, ifAbsent: "false", description: Whether this is the default for pods without a class.}
      - Age
      - {name: PreemptionPolicy, jsonPath: .preemptionPolicy, ifAbsent: PreemptLowerPriority, description: Whether pods may preempt lower-priority pods.}

  - kind: DeviceClass
    apiVersion: resource.k8s.io/v1
    plural: deviceclasses
    scope: Cluster
    columns: [Name, Age]

  - kind: ResourceClaim
    apiVersion: resource.k8s.io/v1
    plural: resourceclaims
    definition: resource.v1.ResourceClaim
    subresources: [status]
    columns: [Name, Age]

  - kind: ResourceClaimTemplate
    apiVersion: resource.k8s.io/v1
    plural: resourceclaimtemplates
    columns: [Name, Age]

  - kind: ValidatingAdmissionPolicy
    apiVersion: admissionregistration.k8s.io/v1
    plural: validatingadmissionpolicies
    scope: Cluster
    categories: [api-extensions]
    subresources: [status]
    columns:
      - Name
      - {name: Validations, type: integer, jsonPath: .spec.validations, as: count, description: The number of validations.}
      - {name: ParamKind, function: policyParamKind, description: The kind of the parameters.}
      - Age

  - kind: ValidatingAdmissionPolicyBinding
    apiVersion: admissionregistration.k8s.io/v1
    plural: validatingadmissionpolicybindings
    scope: Cluster
    categories: [api-extensions]
    columns:
      - Name
      - {name: PolicyName, jsonPath: .spec.policyName, description: The bound policy.}
      - {name: ParamRef, function: policyParamRef, description: The parameters of the policy.}
      - Age

  - kind: ValidatingWebhookConfiguration
    apiVersion: admissionregistration.k8s.io/v1
    plural: validatingwebhookconfigurations
    scope: Cluster
    categories: [api-extensions]
    columns:
      - Name
      - {name: Webhooks, type: integer, jsonPath: .webhooks, as: count, description: The number of webhooks.}
      - Age

  - kind: MutatingWebhookConfiguration
    apiVersion: admissionregistration.k8s.io/v1
    plural: mutatingwebhookconfigurations
    scope: Cluster
    categories: [api-extensions]
    columns:
      - Name
      - {name: Webhooks, type: integer, jsonPath: .webhooks, as: count, description: The number of webhooks.}
      - Age

  - kind: CustomResourceDefinition
    apiVersion: apiextensions.k8s.io/v1
    plural: customresourcedefinitions
    scope: Cluster
    shortNames: [crd, crds]
    categories: [api-extensions]
    subresources: [status]
    columns: [Name, Created At]

  # A template only: the control cluster has no aggregation layer.
  - kind: APIService
    apiVersion: apiregistration.k8s.io/v1
    plural: apiservices
    scope: Cluster
    categories: [api-extensions]
    subresources: [status]
    columns:
      - Name
      - {name: Service, function: apiServiceBackend, description: Service that serves the API in a member.}
      - {name: Available, function: apiServiceAvailable, description: Whether the API is available in every Ready member.}
      - Age

  # Reviews, which are evaluated and never stored.
  - {kind: TokenReview, apiVersion: authentication.k8s.io/v1, plural: tokenreviews, scope: Cluster, columns: []}
  - {kind: SelfSubjectReview, apiVersion: authentication.k8s.io/v1, plural: selfsubjectreviews, scope: Cluster, columns: []}
  - {kind: SubjectAccessReview, apiVersion: authorization.k8s.io/v1, plural: subjectaccessreviews, scope: Cluster, columns: []}
  - {kind: SelfSubjectAccessReview, apiVersion: authorization.k8s.io/v1, plural: selfsubjectaccessreviews, scope: Cluster, columns: []}
  - {kind: SelfSubjectRulesReview, apiVersion: authorization.k8s.io/v1, plural: selfsubjectrulesreviews, scope: Cluster, columns: []}
  - {kind: LocalSubjectAccessReview, apiVersion: authorization.k8s.io/v1, plural: localsubjectaccessreviews, columns: []}
