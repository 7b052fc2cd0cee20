# The validation of pods, pod templates and volumes. RuleSyntax describes the format.

v1.Pod: {$: podUpdate}
v1.PodTemplate: {}
v1.RuntimeClass: {handler: "always:dnsLabel immutable"}
v1.Overhead: {podFixed: values:nonNegative}
v1.Scheduling: {$: runtimeTolerations, nodeSelector: labels, tolerations: opaque}
v1.PodTemplateSpec:
  $: templateMetadata
  spec.ephemeralContainers: forbidden
v1.PodSpec:
  $: containerNames volumeReferences hostPorts repeatedPorts initContainers hostNamespaces operatingSystem podResources claimReferences podWarnings
  containers: required
  volumes: unique(name)
  restartPolicy: enum(Always,OnFailure,Never)
  dnsPolicy: enum(ClusterFirstWithHostNet,ClusterFirst,Default,None)
  dnsConfig: if(dnsPolicy=None):required
  dnsConfig.nameservers: if(dnsPolicy=None):if(dnsConfig):required
  nodeSelector: labels
  serviceAccountName: subdomain
  nodeName: subdomain
  hostname: dnsLabel
  subdomain: dnsLabel
  priorityClassName: subdomain
  runtimeClassName: subdomain
  preemptionPolicy: notEmpty enum(PreemptLowerPriority,Never)
  activeDeadlineSeconds: range(1,2147483647)
  overhead: values:nonNegative
  schedulingGates: uniqueItems(name)
  resourceClaims: unique(name)
  topologySpreadConstraints: spreadConstraints
v1.PodOS: {name: "required at():enum(linux,windows)"}
v1.PodDNSConfig:
  nameservers: atMost(3) each:ip
  searches: atMost(32) each:searchDomain
v1.PodDNSConfigOption: {name: at():required}
v1.HostAlias: {ip: ip, hostnames: each:subdomain}
v1.PodReadinessGate: {conditionType: qualifiedName}
v1.PodSchedulingGate: {name: at():qualifiedName}
v1.PodResourceClaim:
  $: claimSource
  name: required dnsLabel
  resourceClaimName: subdomain
  resourceClaimTemplateName: subdomain
core.v1.ResourceClaim: {name: at():required, request: dnsLabel}
v1.Toleration: {$: toleration}
v1.TopologySpreadConstraint:
  maxSkew: min(1)
  minDomains: min(1) unless(whenUnsatisfiable=DoNotSchedule):invalid
  whenUnsatisfiable: enum(DoNotSchedule,ScheduleAnyway)
  nodeAffinityPolicy: enum(Honor,Ignore)
  nodeTaintsPolicy: enum(Honor,Ignore)
  matchLabelKeys: unless(labelSelector):forbidden each:qualifiedName

# Selectors and affinity
v1.LabelSelector: {matchLabels: labels}
v1.LabelSelectorRequirement:
  key: qualifiedName
  operator: among(In,NotIn,Exists,DoesNotExist)
  values: if(operator=In,NotIn):required if(operator=Exists,DoesNotExist):forbidden each:labelValue
v1.NodeSelector: {nodeSelectorTerms: required}
v1.NodeSelectorTerm: {matchExpressions: each:nodeRequirement, matchFields: each:nodeFieldRequirement}
v1.NodeSelectorRequirement: {key: any, operator: any}
v1.PreferredSchedulingTerm: {weight: "range(1,100)"}
v1.WeightedPodAffinityTerm: {weight: "range(1,100)"}
v1.PodAffinityTerm:
  $: topologyKey
  topologyKey: qualifiedName
  namespaces: each:at(^namespace):dnsLabel
  matchLabelKeys: unless(labelSelector):forbidden each:qualifiedName
  mismatchLabelKeys: unless(labelSelector):forbidden each:qualifiedName

# Containers
v1.Container:
  name: required dnsLabel
  image: required
  imagePullPolicy: enum(Always,IfNotPresent,Never)
  terminationMessagePolicy: enum(File,FallbackToLogsOnError)
  ports: unique(name)
  volumeMounts: distinct(mountPath)
  volumeDevices: distinct(devicePath) distinct(name)
  resizePolicy: uniqueItems(resourceName)
  livenessProbe.successThreshold: range(1,1)
  startupProbe.successThreshold: range(1,1)
  readinessProbe.terminationGracePeriodSeconds: invalid
v1.ContainerPort: {name: portName, containerPort: nonZero port, hostPort: port, protocol: "enum(TCP,UDP,SCTP)"}
v1.ContainerResizePolicy:
  resourceName: at(^):required optional:at(^):enum(cpu,memory)
  restartPolicy: at(^):required optional:at(^):enum(NotRequired,RestartContainer)
v1.EnvVar: {name: required envName, valueFrom: envSource}
v1.EnvVarSource: {fieldRef: envField}
v1.EnvFromSource: {$: envFromSource, prefix: envName}
v1.ConfigMapEnvSource: {name: required namePrefix}
v1.SecretEnvSource: {name: required namePrefix}
v1.ConfigMapKeySelector: {name: always:subdomain, key: required configKey}
v1.SecretKeySelector: {name: always:subdomain, key: required configKey}
v1.ResourceFieldSelector: {resource: required containerResource}
v1.ResourceRequirements: {$: resources}
v1.VolumeDevice: {devicePath: required noBacksteps}
v1.VolumeMount:
  subPath: at(^subPath):relativePath
  subPathExpr: if(subPath):invalid at(^subPathExpr):relativePath
  mountPropagation: at(^mountPropagation):enum(Bidirectional,HostToContainer,None)
  recursiveReadOnly: at(^recursiveReadOnly):enum(Disabled,IfPossible,Enabled)
v1.Probe:
  $: oneOf(exec,httpGet,tcpSocket,grpc)
  initialDelaySeconds: min(0)
  timeoutSeconds: min(0)
  periodSeconds: min(0)
  successThreshold: min(0)
  failureThreshold: min(0)
  terminationGracePeriodSeconds: min(1)
v1.LifecycleHandler: {$: "oneOf(exec,httpGet,tcpSocket,sleep)", sleep: sleepAction}
v1.ExecAction: {command: required}
v1.HTTPGetAction: {port: portOrName, scheme: "enum(HTTP,HTTPS)"}
v1.HTTPHeader: {name: at(^):headerName, value: any}
v1.TCPSocketAction: {port: portOrName}
v1.GRPCAction: {port: port}
v1.SecurityContext:
  $: privilegeEscalation
  runAsUser: range(0,2147483647)
  runAsGroup: range(0,2147483647)
  procMount: enum(Default,Unmasked)
v1.PodSecurityContext:
  runAsUser: range(0,2147483647)
  runAsGroup: range(0,2147483647)
  fsGroup: range(0,2147483647)
  supplementalGroups: each:range(0,2147483647)
  sysctls: unique(name)
  fsGroupChangePolicy: enum(OnRootMismatch,Always)
  supplementalGroupsPolicy: enum(Merge,Strict)
  seLinuxChangePolicy: enum(Recursive)
v1.WindowsSecurityContextOptions: {runAsUserName: windowsUser, gmsaCredentialSpecName: subdomain, gmsaCredentialSpec: notBlank}
v1.Sysctl: {name: required sysctlName, value: any}
v1.SeccompProfile:
  type: required enum(Localhost,RuntimeDefault,Unconfined)
  localhostProfile: if(type=Localhost):present if(type=Localhost):relativePath unless(type=Localhost):invalid
v1.AppArmorProfile:
  type: required enum(Localhost,RuntimeDefault,Unconfined)
  localhostProfile: if(type=Localhost):required if(type=RuntimeDefault,Unconfined):invalid

# Volumes. A string that the schema requires needs no rule.
v1.Volume:
  $: oneOf(emptyDir,hostPath,gitRepo,gcePersistentDisk,awsElasticBlockStore,secret,nfs,iscsi,glusterfs,flocker,persistentVolumeClaim,rbd,cinder,cephfs,quobyte,downwardAPI,fc,flexVolume,configMap,azureFile,vsphereVolume,photonPersistentDisk,portworxVolume,azureDisk,storageos,projected,scaleIO,csi,ephemeral,image)
  name: required dnsLabel
v1.EmptyDirVolumeSource: {sizeLimit: sizeLimit}
v1.HostPathVolumeSource:
  path: required noBacksteps
  type: enum(,BlockDevice,CharDevice,Directory,DirectoryOrCreate,File,FileOrCreate,Socket)
v1.SecretVolumeSource: {secretName: required, defaultMode: "range(0,511)"}
v1.ConfigMapVolumeSource: {name: required, defaultMode: "range(0,511)"}
v1.KeyToPath: {path: required filePath, mode: "range(0,511)"}
v1.DownwardAPIVolumeSource: {defaultMode: "range(0,511)", items: each:at():downwardFile}
v1.DownwardAPIProjection: {items: each:at():downwardFile}
v1.DownwardAPIVolumeFile: {path: any, resourceFieldRef: opaque, fieldRef: opaque}
v1.ObjectFieldSelector: {fieldPath: any}
v1.ProjectedVolumeSource: {$: projectedPaths, defaultMode: "range(0,511)"}
v1.SecretProjection: {name: required}
v1.ConfigMapProjection: {name: required}
v1.ServiceAccountTokenProjection: {expirationSeconds: "range(600,4294967296)", path: any}
v1.NFSVolumeSource: {path: required always:absolutePath}
v1.CSIVolumeSource: {driver: required always:driverName maxLength(63)}
v1.CSIPersistentVolumeSource:
  driver: required always:driverName maxLength(63)
  controllerExpandSecretRef: secretReference
  controllerPublishSecretRef: secretReference
  nodeExpandSecretRef: secretReference
  nodePublishSecretRef: secretReference
v1.LocalVolumeSource: {path: required noBacksteps}
v1.CephFSVolumeSource: {monitors: required}
v1.RBDVolumeSource: {monitors: required}
v1.CephFSPersistentVolumeSource: {monitors: required}
v1.RBDPersistentVolumeSource: {monitors: required}
v1.GitRepoVolumeSource: {directory: relativePath}
v1.GCEPersistentDiskVolumeSource: {pdName: at(^persistentDisk.pdName):required, partition: "at(^persistentDisk.partition):range(0,255)"}
v1.AWSElasticBlockStoreVolumeSource: {partition: "range(0,255)"}
v1.ISCSIVolumeSource: {iqn: required iscsiName, initiatorName: at(initiatorname):iscsiName, lun: "range(0,255)", secretRef: if(chapAuthDiscovery):present if(chapAuthSession):present}
v1.ISCSIPersistentVolumeSource: {iqn: required iscsiName, initiatorName: at(initiatorname):iscsiName, lun: "range(0,255)", secretRef: if(chapAuthDiscovery):present if(chapAuthSession):present}
v1.FCVolumeSource: {targetWWNs: unless(wwids):required if(wwids):invalid, lun: "if(targetWWNs):present if(targetWWNs):range(0,255)"}
v1.AzureDiskVolumeSource:
  cachingMode: enum(None,ReadOnly,ReadWrite)
  kind: enum(Dedicated,Managed,Shared)
  diskURI: any required if(kind=Managed):prefix(/subscriptions/) unless(kind=Managed):prefix(https://)
v1.CinderVolumeSource: {secretRef.name: if(secretRef):required}
v1.EphemeralVolumeSource: {volumeClaimTemplate: present}
v1.PersistentVolumeClaimTemplate: {metadata.labels: labels, metadata.annotations: annotations}

# Claims and persistent volumes
v1.PersistentVolumeClaim: {$: claimUpdate}
v1.PersistentVolumeClaimSpec:
  $: claimSpec
  accessModes: required accessModes
  storageClassName: optional:subdomain
  volumeAttributesClassName: optional:subdomain
  volumeMode: enum(Block,Filesystem)
  dataSource: dataSource
  dataSourceRef: dataSource
v1.PersistentVolume: {$: persistentVolume}
v1.PersistentVolumeSpec:
  accessModes: required accessModes
  persistentVolumeReclaimPolicy: enum(Delete,Recycle,Retain)
  storageClassName: subdomain
  volumeMode: enum(Block,Filesystem) at(/volumeMode):immutable
  nodeAffinity: if(local):present
  volumeAttributesClassName: notEmpty subdomain
  csi: if(volumeAttributesClassName):present
v1.VolumeNodeAffinity: {required: present}
v1.CSIDriverSpec:
  attachRequired: immutable
  fsGroupPolicy: enum(File,None,ReadWriteOnceWithFSType)
  nodeAllocatableUpdatePeriodSeconds: min(10)
  tokenRequests: unique(audience)
  volumeLifecycleModes: each:enum(Persistent,Ephemeral) immutable
storage.v1.TokenRequest: {audience: any, expirationSeconds: min(600)}
v1.VolumeAttributesClass: {driverName: required driverQualifiedName frozen, parameters: required frozen}
v1.StorageClass:
  provisioner: required driverQualifiedName frozen
  parameters: frozen
  allowedTopologies: topologies
  reclaimPolicy: optional:enum(Delete,Retain) frozen
  volumeBindingMode: enum(Immediate,WaitForFirstConsumer) immutable
v1.TopologySelectorLabelRequirement: {key: qualifiedName, values: required unique()}
