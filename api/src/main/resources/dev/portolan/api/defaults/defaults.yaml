# The defaults of the built-in kinds, as kube-apiserver 1.34 serves them. KindDefaults applies them.
#
# Kubernetes omits an empty string, list or map, and keeps `0` and `false`. The four lists name the
# exceptions, as FIELD or DEFINITION.FIELD. A required scalar that is absent is served as its zero value.
keepEmpty: [
  storageClassName, volumeAttributesClassName, volumeMode, runtimeClassName, preemptionPolicy, hostnameOverride,
  v1.Container.restartPolicy, mountPropagation, recursiveReadOnly, procMount, localhostProfile, fsGroupChangePolicy,
  supplementalGroupsPolicy, seLinuxChangePolicy, gmsaCredentialSpec, gmsaCredentialSpecName, runAsUserName, stopSignal,
  nodeAffinityPolicy, nodeTaintsPolicy, resourceClaimName, resourceClaimTemplateName, v1.PodDNSConfigOption.value,
  v1.HostPathVolumeSource.type, v1.GRPCAction.service, v1.CSIVolumeSource.fsType, v1.AzureDiskVolumeSource.fsType,
  v1.AzureDiskVolumeSource.kind, cachingMode, initiatorName, appProtocol, loadBalancerClass, trafficDistribution,
  internalTrafficPolicy, ipFamilyPolicy, completionMode, podReplacementPolicy, managedBy, timeZone, succeededIndexes,
  v1.PodFailurePolicyOnExitCodesRequirement.containerName, selectPolicy, ingressClassName, unhealthyPodEvictionPolicy,
  v1.TypedLocalObjectReference.apiGroup, v1.TypedObjectReference.apiGroup, v1.TypedObjectReference.namespace,
  v1.IngressClassParametersReference.apiGroup, v1.IngressClassParametersReference.namespace, scope,
  v1.NetworkPolicyPort.protocol, v1.RoleRef.apiGroup, v1.StatefulSetSpec.serviceName, reclaimPolicy, volumeBindingMode,
  holderIdentity, preferredHolder, v1.LeaseSpec.strategy, discovery.v1.EndpointPort.name, v1.Endpoint.hostname,
  v1.Endpoint.nodeName, v1.EndpointAddress.nodeName, pathType, zone, reportingComponent, reportingInstance, v2.HPAScalingRules.policies]
omitEmpty: [v1.PersistentVolumeSpec.storageClassName]
omitZero: [
  minReadySeconds, hostPort, nodePort, healthCheckNodePort, initialDelaySeconds, v1.Probe.timeoutSeconds,
  v1.Probe.periodSeconds, successThreshold, v1.Probe.failureThreshold, v1.ServicePort.targetPort, number,
  v1.AWSElasticBlockStoreVolumeSource.partition, v1.GCEPersistentDiskVolumeSource.partition, core.v1.Event.count,
  v1.ExactDeviceRequest.count, v1.DeviceSubRequest.count,
  readOnly, stdin, stdinOnce, tty, hostNetwork, hostPID, hostIPC, paused, publishNotReadyAddresses, globalDefault,
  unschedulable, chapAuthDiscovery, chapAuthSession, sslEnabled, insecureSkipTLSVerify]
keepZero: [v1.AzureDiskVolumeSource.readOnly, v1.CSIVolumeSource.readOnly]

# The kinds that are served without `metadata.generation`.
withoutGeneration: [
  Service, Endpoints, ConfigMap, Secret, ServiceAccount, Namespace, Event, Node, PersistentVolumeClaim, PersistentVolume, StorageClass,
  VolumeAttributesClass, RuntimeClass, Role, RoleBinding, ClusterRole, ClusterRoleBinding, Lease, LimitRange, ResourceQuota,
  ResourceClaim, ResourceClaimTemplate, ControllerRevision]

# A field manager owns these objects when they are set by default. All other default objects always exist.
optionalObjects: [securityContext, rollingUpdate, persistentVolumeClaimRetentionPolicy]

# For each OpenAPI definition:
#   set      the values of absent fields
#   when     more such values, by the value of a field
#   compute  a function of ComputedDefaults, which runs after the fields have their own defaults
definitions:
  # Admission
  v1.ValidatingAdmissionPolicy: {set: {spec: {}, status: {}}}
  v1.ValidatingAdmissionPolicySpec: {set: {failurePolicy: Fail}}
  v1.ValidatingAdmissionPolicyBinding: {set: {spec: {}}}
  v1.MatchResources: {set: {matchPolicy: Equivalent, namespaceSelector: {}, objectSelector: {}}}
  v1.NamedRuleWithOperations: {set: {scope: "*"}}
  v1.RuleWithOperations: {set: {scope: "*"}}
  v1.ValidatingWebhook:
    set: {failurePolicy: Fail, matchPolicy: Equivalent, namespaceSelector: {}, objectSelector: {}, timeoutSeconds: 10}
  v1.MutatingWebhook:
    set: {failurePolicy: Fail, matchPolicy: Equivalent, namespaceSelector: {}, objectSelector: {}, timeoutSeconds: 10, reinvocationPolicy: Never}
  admissionregistration.v1.ServiceReference: {set: {port: 443}}

  # Pods
  v1.Pod: {set: {spec: {}, status: {}}, compute: pod}
  v1.PodTemplate: {set: {template: {}}}
  v1.PodTemplateSpec: {set: {metadata: {}, spec: {}}}
  v1.PodSpec:
    set:
      dnsPolicy: ClusterFirst
      restartPolicy: Always
      schedulerName: default-scheduler
      securityContext: {}
      terminationGracePeriodSeconds: 30
    compute: serviceAccountAlias
  v1.Container:
    set: {resources: {}, terminationMessagePath: /dev/termination-log, terminationMessagePolicy: File}
    compute: imagePullPolicy
  v1.ContainerPort: {set: {protocol: TCP}}
  v1.Probe: {set: {timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3}}
  v1.HTTPGetAction: {set: {path: /, scheme: HTTP}}
  v1.GRPCAction: {set: {service: ""}}
  v1.ObjectFieldSelector: {set: {apiVersion: v1}}
  v1.ResourceFieldSelector: {set: {divisor: "0"}}
  v1.FileKeySelector: {set: {optional: false}}
  v1.PreferredSchedulingTerm: {set: {preference: {}}}
  v1.WeightedPodAffinityTerm: {set: {podAffinityTerm: {}}}

  # Volumes
  v1.Volume: {compute: emptyDir}
  v1.ConfigMapVolumeSource: {set: {defaultMode: 420}}
  v1.SecretVolumeSource: {set: {defaultMode: 420}}
  v1.DownwardAPIVolumeSource: {set: {defaultMode: 420}}
  v1.ProjectedVolumeSource: {set: {defaultMode: 420, sources: null}}
  v1.ServiceAccountTokenProjection: {set: {expirationSeconds: 3600}}
  v1.HostPathVolumeSource: {set: {type: ""}}
  v1.ISCSIVolumeSource: {set: {iscsiInterface: default}}
  v1.ISCSIPersistentVolumeSource: {set: {iscsiInterface: default}}
  v1.RBDVolumeSource: {set: {pool: rbd, user: admin, keyring: /etc/ceph/keyring}}
  v1.RBDPersistentVolumeSource: {set: {pool: rbd, user: admin, keyring: /etc/ceph/keyring}}
  v1.ScaleIOVolumeSource: {set: {storageMode: ThinProvisioned, fsType: xfs}}
  v1.ScaleIOPersistentVolumeSource: {set: {storageMode: ThinProvisioned, fsType: xfs}}
  v1.AzureDiskVolumeSource: {set: {cachingMode: ReadWrite, fsType: ext4, kind: Shared, readOnly: false}}
  v1.PersistentVolumeClaimTemplate: {set: {metadata: {}, spec: {}}}
  v1.PersistentVolumeClaim: {set: {metadata: {}, spec: {}, status: {}}}
  v1.PersistentVolumeClaimSpec: {set: {resources: {}, volumeMode: Filesystem}}
  v1.PersistentVolumeClaimStatus: {set: {phase: Pending}}
  v1.PersistentVolume: {set: {spec: {}, status: {}}}
  v1.PersistentVolumeSpec: {set: {persistentVolumeReclaimPolicy: Retain, volumeMode: Filesystem}}
  v1.PersistentVolumeStatus: {set: {phase: Pending}}
  v1.StorageClass: {set: {reclaimPolicy: Delete, volumeBindingMode: Immediate}}
  v1.CSIDriver: {set: {spec: {}}}
  v1.CSIDriverSpec:
    set:
      attachRequired: true
      fsGroupPolicy: ReadWriteOnceWithFSType
      podInfoOnMount: false
      requiresRepublish: false
      seLinuxMount: false
      storageCapacity: false
      volumeLifecycleModes: [Persistent]

  # Workloads
  v1.Deployment: {set: {spec: {}, status: {}}}
  v1.DeploymentSpec:
    set: {replicas: 1, template: {}, strategy: {}, revisionHistoryLimit: 10, progressDeadlineSeconds: 600}
  v1.DeploymentStrategy: {set: {type: RollingUpdate}, when: {type: {RollingUpdate: {rollingUpdate: {}}}}}
  v1.RollingUpdateDeployment: {set: {maxUnavailable: 25%, maxSurge: 25%}}
  v1.StatefulSet: {set: {spec: {}, status: {}}}
  v1.StatefulSetSpec:
    set:
      replicas: 1
      template: {}
      serviceName: ""
      podManagementPolicy: OrderedReady
      updateStrategy: {}
      revisionHistoryLimit: 10
      persistentVolumeClaimRetentionPolicy: {}
    compute: claimTemplateKinds
  v1.StatefulSetUpdateStrategy: {compute: statefulSetStrategy}
  v1.StatefulSetPersistentVolumeClaimRetentionPolicy: {set: {whenDeleted: Retain, whenScaled: Retain}}
  v1.StatefulSetOrdinals: {set: {start: 0}}
  v1.StatefulSetStatus: {set: {replicas: 0, availableReplicas: 0}}
  v1.DaemonSet: {set: {spec: {}, status: {}}}
  v1.DaemonSetSpec: {set: {template: {}, updateStrategy: {}, revisionHistoryLimit: 10}}
  v1.DaemonSetUpdateStrategy: {set: {type: RollingUpdate}, when: {type: {RollingUpdate: {rollingUpdate: {}}}}}
  v1.RollingUpdateDaemonSet: {set: {maxUnavailable: 1, maxSurge: 0}}
  v1.DaemonSetStatus: {set: {currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0}}
  v1.ReplicaSet: {set: {spec: {}, status: {}}}
  v1.ReplicaSetSpec: {set: {replicas: 1, template: {}}}
  v1.ReplicaSetStatus: {set: {replicas: 0}}
  v1.ReplicationController: {set: {spec: {}, status: {}}, compute: replicationController}
  v1.ReplicationControllerSpec: {set: {replicas: 1}}
  v1.ReplicationControllerStatus: {set: {replicas: 0}}
  v1.Job: {set: {spec: {}, status: {}}, compute: job}
  v1.JobSpec: {set: {template: {}}}
  v1.PodFailurePolicy: {set: {rules: null}}
  v1.PodFailurePolicyOnPodConditionsPattern: {set: {status: "True"}}
  v1.CronJob: {set: {spec: {}, status: {}}}
  v1.CronJobSpec:
    set: {jobTemplate: {}, concurrencyPolicy: Allow, suspend: false, successfulJobsHistoryLimit: 3, failedJobsHistoryLimit: 1}
  v1.JobTemplateSpec: {set: {metadata: {}, spec: {}}}

  # Scaling and disruption
  core.v1.Event: {set: {source: {}, reportingComponent: "", reportingInstance: ""}}
  v2.HorizontalPodAutoscaler: {set: {spec: {}, status: {}}}
  v2.HorizontalPodAutoscalerSpec:
    set:
      scaleTargetRef: {}
      minReplicas: 1
      metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]
  v2.HorizontalPodAutoscalerBehavior: {set: {scaleUp: {}, scaleDown: {}}, compute: scalingRules}
  v2.HorizontalPodAutoscalerStatus: {set: {desiredReplicas: 0}}
  v2.ResourceMetricSource: {set: {target: {}}}
  v2.ContainerResourceMetricSource: {set: {target: {}}}
  v2.PodsMetricSource: {set: {metric: {}, target: {}}}
  v2.ExternalMetricSource: {set: {metric: {}, target: {}}}
  v2.ObjectMetricSource: {set: {describedObject: {}, metric: {}, target: {}}}
  v1.PodDisruptionBudget: {set: {spec: {}, status: {}}}
  v1.PodDisruptionBudgetStatus: {set: {disruptionsAllowed: 0, currentHealthy: 0, desiredHealthy: 0, expectedPods: 0}}
  v1.PriorityClass: {set: {value: 0, preemptionPolicy: PreemptLowerPriority}}

  # Networking
  v1.Service: {set: {spec: {}, status: {}}}
  v1.ServiceSpec:
    set: {type: ClusterIP, sessionAffinity: None}
    when:
      type:
        ClusterIP: {internalTrafficPolicy: Cluster}
        NodePort: {internalTrafficPolicy: Cluster, externalTrafficPolicy: Cluster}
        LoadBalancer: {internalTrafficPolicy: Cluster, externalTrafficPolicy: Cluster, allocateLoadBalancerNodePorts: true}
      sessionAffinity:
        ClientIP: {sessionAffinityConfig: {}}
    compute: service
  v1.SessionAffinityConfig: {set: {clientIP: {}}}
  v1.ClientIPConfig: {set: {timeoutSeconds: 10800}}
  v1.ServicePort: {set: {protocol: TCP}, compute: targetPort}
  v1.ServiceStatus: {set: {loadBalancer: {}}}
  core.v1.EndpointPort: {set: {protocol: TCP}}
  discovery.v1.EndpointPort: {set: {name: "", protocol: TCP}}
  v1.Ingress: {set: {spec: {}, status: {}}}
  v1.IngressStatus: {set: {loadBalancer: {}}}
  v1.HTTPIngressPath: {set: {backend: {}}}
  v1.IngressServiceBackend: {set: {port: {}}}
  v1.IngressClass: {set: {spec: {}}}
  v1.IngressClassParametersReference: {set: {scope: Cluster}}
  v1.NetworkPolicy: {set: {spec: {}}}
  v1.NetworkPolicySpec: {set: {podSelector: {}}, compute: policyTypes}
  v1.NetworkPolicyPort: {set: {protocol: TCP}}

  # Devices
  v1.DeviceClass: {set: {spec: {}}}
  resource.v1.ResourceClaim: {set: {spec: {}, status: {}}}
  v1.ResourceClaimTemplate: {set: {spec: {}}}
  v1.ResourceClaimTemplateSpec: {set: {metadata: {}, spec: {}}}
  v1.ResourceClaimSpec: {set: {devices: {}}}
  v1.DeviceClaim: {set: {requests: null}}
  v1.ExactDeviceRequest: {set: {allocationMode: ExactCount}, when: {allocationMode: {ExactCount: {count: 1}}}}
  v1.DeviceSubRequest: {set: {allocationMode: ExactCount}, when: {allocationMode: {ExactCount: {count: 1}}}}

  # Configuration and access
  v1.APIService: {set: {spec: {}, status: {}}}
  apiregistration.v1.ServiceReference: {set: {port: 443}}
  v1.Namespace: {set: {spec: {}}}
  v1.Secret: {set: {type: Opaque}}
  v1.LimitRange: {set: {spec: {}}}
  v1.LimitRangeSpec: {set: {limits: null}}
  v1.LimitRangeItem: {compute: containerLimits}
  v1.ResourceQuota: {set: {spec: {}, status: {}}}
  v1.Lease: {set: {spec: {}}}
  v1.Role: {set: {rules: null}}
  v1.ClusterRole: {set: {rules: null}}
  v1.RoleBinding: {set: {roleRef: {}}}
  v1.ClusterRoleBinding: {set: {roleRef: {}}}
  v1.RoleRef: {compute: roleGroup}
  rbac.v1.Subject:
    when: {kind: {User: {apiGroup: rbac.authorization.k8s.io}, Group: {apiGroup: rbac.authorization.k8s.io}}}
