# The volume agent, which `join --volumes` adds. docs/concepts/fencing.md explains its privileges.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "portolan:member-volumes", labels: {portolan.dev/aggregate-to-member: "true"}}
rules:
  - {apiGroups: [internal.portolan.dev], resources: [volumegroups, volumedrills], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [portolan.dev], resources: [retainedcopies], verbs: [get, list, watch, create, patch, delete]}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: portolan-volumes, namespace: portolan-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "portolan:volumes"}
rules:
  - {apiGroups: [internal.portolan.dev], resources: [volumegroups, volumedrills], verbs: [get, list, watch]}
  - {apiGroups: [portolan.dev], resources: [retainedcopies], verbs: [list, watch, create, delete]}
  - {apiGroups: [internal.portolan.dev], resources: [volumedrills/status], verbs: [patch]}
  - {apiGroups: [internal.portolan.dev], resources: [volumegroups/status], verbs: [update]}
  - {apiGroups: [""], resources: [pods], verbs: [list, watch, create, delete]}
  - {apiGroups: [""], resources: [pods/exec], verbs: [get, create]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, create, update]}
  - {apiGroups: [""], resources: [persistentvolumes, nodes], verbs: [get]}
  # The annotations that keep a node autoscaler from removing a node with snapshots
  - {apiGroups: [""], resources: [nodes], verbs: [patch]}
  # CSI snapshots, and the temporary claims and pod that read them
  - {apiGroups: [""], resources: [pods], verbs: [get]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list, patch, delete]}
  - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get]}
  - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshotclasses], verbs: [list]}
  - {apiGroups: [snapshot.storage.k8s.io], resources: [volumesnapshots], verbs: [get, list, create, delete]}
  - {apiGroups: [groupsnapshot.storage.k8s.io], resources: [volumegroupsnapshotclasses], verbs: [list]}
  - {apiGroups: [groupsnapshot.storage.k8s.io], resources: [volumegroupsnapshots], verbs: [get, list, create, delete]}
  # A trial restore uses such objects too, unless its claim could take a static volume.
  - {apiGroups: [""], resources: [persistentvolumes], verbs: [list]}
  - {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [list]}
  # The csi-addons engine. It may not delete a VolumeReplication, which would destroy the mirror.
  - {apiGroups: [""], resources: [persistentvolumes], verbs: [create, update]}
  - {apiGroups: [storage.k8s.io], resources: [volumeattachments], verbs: [list]}
  - {apiGroups: [replication.storage.openshift.io], resources: [volumereplications], verbs: [get, create, update]}
  - {apiGroups: [replication.storage.openshift.io], resources: [volumereplications/status], verbs: [update]}
  - {apiGroups: [replication.storage.openshift.io], resources: [volumereplicationclasses], verbs: [get]}
  - {apiGroups: [csiaddons.openshift.io], resources: [networkfences], verbs: [get, list, create, update]}
  - {apiGroups: [csiaddons.openshift.io], resources: [networkfences/status], verbs: [update]}
  - {apiGroups: [csiaddons.openshift.io], resources: [networkfenceclasses, csiaddonsnodes], verbs: [get, list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "portolan:volumes"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "portolan:volumes"}
subjects: [{kind: ServiceAccount, name: portolan-volumes, namespace: portolan-system}]
---
# The credentials for a primary's backups. Their names depend on the application.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: portolan-volumes, namespace: portolan-system}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: portolan-volumes, namespace: portolan-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: portolan-volumes}
subjects: [{kind: ServiceAccount, name: portolan-volumes, namespace: portolan-system}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: portolan-volumes, namespace: portolan-system}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: portolan-volumes}}
  # The old agent renews the leases until the new one does.
  updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  template:
    metadata: {labels: {app.kubernetes.io/name: portolan-volumes}}
    spec:
      serviceAccountName: portolan-volumes
      priorityClassName: portolan-agent
      enableServiceLinks: false
      terminationGracePeriodSeconds: 5
      hostNetwork: true # other members connect to the node's ports 7070 and 7071
      hostPID: true
      nodeSelector: {kubernetes.io/os: linux}
      tolerations: [{operator: Exists}]
      containers:
        - name: agent
          args: [volume-agent, --node=$(NODE_NAME), --node-address=$(NODE_ADDRESS)]
          env:
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: NODE_ADDRESS, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: MALLOC_ARENA_MAX, value: "2"}
            - name: JDK_JAVA_OPTIONS
              value: -Xms32m -Xmx384m -XX:+UseSerialGC -XX:-UsePerfData -XX:+UseCompactObjectHeaders -XX:CompileThresholdScaling=2
          # Replaces an older watchdog. If that was killed with the agent, the new one must not wait for the JVM.
          lifecycle: {postStart: {exec: {command: [/opt/portolan/fence, watchdog, /run/portolan]}}}
          # A rolling update must not go on before the new agent renews the leases of its node.
          startupProbe: {exec: {command: [/opt/portolan/fence, exists, /tmp/started]}, periodSeconds: 2, timeoutSeconds: 10, failureThreshold: 300}
          resources: {requests: {cpu: 100m, memory: 200Mi}, limits: {memory: 768Mi}}
          securityContext: {privileged: true, runAsUser: 0, runAsGroup: 0, readOnlyRootFilesystem: true}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: data, mountPath: /var/lib/portolan-volumes}
            - {name: tls, mountPath: /etc/portolan, readOnly: true}
            - {name: peers, mountPath: /etc/portolan-peers, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {sizeLimit: 64Mi}}
        - {name: data, hostPath: {path: /var/lib/portolan-volumes, type: DirectoryOrCreate}}
        - {name: tls, secret: {secretName: portolan-volumes, defaultMode: 256}}
        - {name: peers, configMap: {name: portolan-peers, optional: true}}
