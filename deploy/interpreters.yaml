# ResourceInterpreters for the workloads of common operators. Apply them before the first such workload:
#
#   kubectl apply -f deploy/interpreters.yaml
#
# `[VALUE].map(name, ...)[0]` gives a value a name.
apiVersion: portolan.dev/v1alpha1
kind: ResourceInterpreter
metadata: {name: jobsets.jobset.x-k8s.io}
spec:
  parts: >-
    object.spec.?replicatedJobs.orValue([]).map(job, {
      'count': job.?replicas.orValue(1) * [job.template.spec.?parallelism.orValue(1), ?job.template.spec.?completions].min(),
      'template': job.template.spec.template})
  finished: "object.status.?conditions.orValue([]).exists(c, c.type in ['Completed', 'Failed'] && c.status == 'True')"
---
apiVersion: portolan.dev/v1alpha1
kind: ResourceInterpreter
metadata: {name: leaderworkersets.leaderworkerset.x-k8s.io}
spec:
  replicasPath: .spec.replicas
  parts: >-
    [object.spec.leaderWorkerTemplate].map(group, [
      {'count': 1, 'template': group.?leaderTemplate.orValue(group.workerTemplate)},
      {'count': group.?size.orValue(1) - 1, 'template': group.workerTemplate}])[0]
  readyReplicas: "object.status.?readyReplicas.orValue(0)"
---
apiVersion: portolan.dev/v1alpha1
kind: ResourceInterpreter
metadata: {name: rayclusters.ray.io}
spec:
  parts: >-
    [{'count': 1, 'template': object.spec.headGroupSpec.template}] +
    object.spec.?workerGroupSpecs.orValue([]).map(group, !group.?suspend.orValue(false), {
      'count': [group.?replicas.orValue(0), ?group.?minReplicas].max() * group.?numOfHosts.orValue(1),
      'template': group.template})
---
apiVersion: portolan.dev/v1alpha1
kind: ResourceInterpreter
metadata: {name: rayjobs.ray.io}
spec:
  parts: >-
    [?object.spec.?rayClusterSpec.headGroupSpec.template].map(head, {'count': 1, 'template': head}) +
    object.spec.?rayClusterSpec.?workerGroupSpecs.orValue([]).map(group, !group.?suspend.orValue(false), {
      'count': [group.?replicas.orValue(0), ?group.?minReplicas].max() * group.?numOfHosts.orValue(1),
      'template': group.template}) +
    [{'count': object.spec.?submissionMode.orValue('K8sJobMode') == 'K8sJobMode' ? 1 : 0,
      'template': object.spec.?submitterPodTemplate.orValue(
        {'spec': {'containers': [{'resources': {'requests': {'cpu': '500m', 'memory': '200Mi'}}}]}})}]
  finished: "object.status.?jobDeploymentStatus.orValue('') in ['Complete', 'Failed', 'ValidationFailed']"
---
apiVersion: portolan.dev/v1alpha1
kind: ResourceInterpreter
metadata: {name: pytorchjobs.kubeflow.org}
spec:
  parts: >-
    object.spec.pytorchReplicaSpecs.transformList(role, pods, {'count': pods.?replicas.orValue(1), 'template': pods.template})
  finished: "object.status.?conditions.orValue([]).exists(c, c.type in ['Succeeded', 'Failed'] && c.status == 'True')"
---
apiVersion: portolan.dev/v1alpha1
kind: ResourceInterpreter
metadata: {name: sparkapplications.sparkoperator.k8s.io}
spec:
  # Spark reads 512m and 512 as 512 MiB, and adds an overhead of at least 384 MiB.
  parts: >-
    [{'count': 1, 'pod': object.spec.driver},
     {'count': [object.spec.executor.?instances.orValue(1), ?object.spec.?dynamicAllocation.?initialExecutors,
                ?object.spec.?dynamicAllocation.?minExecutors].max(),
      'pod': object.spec.executor}].map(part, {
      'count': part.count,
      'template': {'spec': {
        ?'nodeSelector': part.pod.?nodeSelector.or(object.spec.?nodeSelector).or(part.pod.?template.spec.?nodeSelector),
        ?'affinity': part.pod.?affinity.or(part.pod.?template.spec.?affinity),
        ?'tolerations': part.pod.?tolerations.or(part.pod.?template.spec.?tolerations),
        ?'serviceAccountName': part.pod.?serviceAccount.or(part.pod.?template.spec.?serviceAccountName),
        ?'initContainers': part.pod.?initContainers,
        'volumes': object.spec.?volumes.orValue([]) + part.pod.?template.spec.?volumes.orValue([]),
        'containers': part.pod.?sidecars.orValue([]) + [{
          ?'env': part.pod.?env,
          ?'envFrom': part.pod.?envFrom,
          'resources': {
            'limits': has(part.pod.gpu) ? {part.pod.gpu.name: part.pod.gpu.quantity} : {},
            'requests': {
              'cpu': part.pod.?coreRequest.orValue(part.pod.?cores.orValue(1)),
              'memory': [[part.pod.?memory.orValue('1g'), ?part.pod.?memoryOverhead].map(text,
                  quantity(text.find('[0-9.]+') + (text.upperAscii() + 'M').find('[KMGT]') + 'i').asInteger())].map(bytes,
                bytes[0] + bytes[?1].orValue([384 * 1048576, int(double(bytes[0]) * double(
                  object.spec.?memoryOverheadFactor.orValue(object.spec.type in ['Python', 'R'] ? '0.4' : '0.1')))].max()))[0]}}}]}}})
  dependencies: >-
    ([?object.spec.?sparkConfigMap, ?object.spec.?hadoopConfigMap] +
      (object.spec.driver.?configMaps.orValue([]) + object.spec.executor.?configMaps.orValue([])).map(mount, mount.name))
      .map(name, {'kind': 'ConfigMap', 'name': name}) +
    (object.spec.?imagePullSecrets.orValue([]) +
      (object.spec.driver.?secrets.orValue([]) + object.spec.executor.?secrets.orValue([])).map(mount, mount.name))
      .map(name, {'kind': 'Secret', 'name': name})
  finished: "object.status.?applicationState.?state.orValue('') in ['COMPLETED', 'FAILED']"
---
apiVersion: portolan.dev/v1alpha1
kind: ResourceInterpreter
metadata: {name: flinkdeployments.flink.apache.org}
spec:
  # Flink reads 2048m as 2048 MiB. A session cluster starts its task managers on demand.
  parts: >-
    [{'count': object.spec.?jobManager.?replicas.orValue(1), 'pod': object.spec.?jobManager.orValue({})},
     {'count': object.spec.?taskManager.?replicas.orValue(!has(object.spec.job) ? 0 :
        1 + (object.spec.job.?parallelism.orValue(1) - 1) / int(
          object.spec.?flinkConfiguration[?'taskmanager.numberOfTaskSlots']
            .or(object.spec.?flinkConfiguration.?taskmanager.?numberOfTaskSlots).orValue(1))),
      'pod': object.spec.?taskManager.orValue({})}].map(part, {
      'count': part.count,
      'template': {'spec': {
        ?'nodeSelector': part.pod.?podTemplate.spec.?nodeSelector.or(object.spec.?podTemplate.spec.?nodeSelector),
        ?'affinity': part.pod.?podTemplate.spec.?affinity.or(object.spec.?podTemplate.spec.?affinity),
        ?'tolerations': part.pod.?podTemplate.spec.?tolerations.or(object.spec.?podTemplate.spec.?tolerations),
        ?'imagePullSecrets': part.pod.?podTemplate.spec.?imagePullSecrets.or(object.spec.?podTemplate.spec.?imagePullSecrets),
        ?'serviceAccountName': object.spec.?serviceAccount,
        'volumes': part.pod.?podTemplate.spec.?volumes.orValue([]) + object.spec.?podTemplate.spec.?volumes.orValue([]),
        'containers': part.pod.?podTemplate.spec.?containers.orValue([]) + object.spec.?podTemplate.spec.?containers.orValue([]) + [{
          'resources': {'requests': part.pod.?resources.?requests.or(part.pod.?resources.?limits).or(part.pod.?resource).orValue({})
            .transformMap(name, amount, name in ['cpu', 'memory'], name == 'cpu' ? amount :
              string(amount).find('[0-9.]+') + string(amount).upperAscii().findAll('[KMGT]', 1).map(unit, unit + 'i').join())}}]}}})
  healthy: "object.status.?jobManagerDeploymentStatus.orValue('') == 'READY'"
  # A job's state is in its member, and the operator may restart one that has ended. So it stays there until it is deleted.
  finished: "false"
---
apiVersion: portolan.dev/v1alpha1
kind: ResourceInterpreter
metadata: {name: prometheuses.monitoring.coreos.com}
spec:
  replicasPath: .spec.replicas
  parts: >-
    [{'count': object.spec.?shards.orValue(1), 'template': {
      'metadata': {'labels': {'app.kubernetes.io/name': 'prometheus', 'prometheus': object.metadata.name}},
      'spec': {
        'containers': [{'name': 'prometheus', ?'resources': object.spec.?resources}],
        ?'serviceAccountName': object.spec.?serviceAccountName, ?'imagePullSecrets': object.spec.?imagePullSecrets,
        ?'nodeSelector': object.spec.?nodeSelector, ?'tolerations': object.spec.?tolerations,
        ?'affinity': object.spec.?affinity, ?'volumes': object.spec.?volumes}}}]
  dependencies: >-
    object.spec.?secrets.orValue([]).map(name, {'kind': 'Secret', 'name': name}) +
    object.spec.?configMaps.orValue([]).map(name, {'kind': 'ConfigMap', 'name': name})
  readyReplicas: "object.status.?availableReplicas.orValue(0) / [object.spec.?shards.orValue(1), 1].max()"
  statefulSet: >-
    {'metadata': {'name': 'prometheus-' + object.metadata.name},
     'spec': {
       ?'persistentVolumeClaimRetentionPolicy': object.spec.?persistentVolumeClaimRetentionPolicy,
       'volumeClaimTemplates': [?object.spec.?storage.?volumeClaimTemplate].map(claim,
         !has(object.spec.storage.emptyDir) && !has(object.spec.storage.ephemeral), {
         'metadata': {
           'name': claim.?metadata.?name.orValue('prometheus-' + object.metadata.name + '-db'),
           'labels': claim.?metadata.?labels.orValue({})},
         'spec': {
           'accessModes': claim.?spec.?accessModes.orValue(['ReadWriteOnce']),
           ?'storageClassName': claim.?spec.?storageClassName, ?'resources': claim.?spec.?resources}})}}
  initContainersPath: .spec.initContainers
  unprotectable: >-
    object.spec.?shards.orValue(1) != 1 ? 'each shard has a StatefulSet of its own; set spec.shards to 1' :
    object.spec.?paused.orValue(false) ? 'while spec.paused is set, the operator neither adds the gate nor starts pods' :
    !object.spec.?storage.?volumeClaimTemplate.hasValue() || has(object.spec.storage.emptyDir) || has(object.spec.storage.ephemeral) ?
    'it has no persistent volume; set only spec.storage.volumeClaimTemplate' : ''
