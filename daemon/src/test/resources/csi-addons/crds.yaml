# The kinds of csi-addons, reduced to the rules for the fields that the volume agent writes.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: volumereplications.replication.storage.openshift.io}
spec:
  group: replication.storage.openshift.io
  scope: Namespaced
  names: {kind: VolumeReplication, plural: volumereplications}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
              type: object
              required: [autoResync, dataSource, replicationState, volumeReplicationClass]
              properties:
                autoResync: {type: boolean}
                replicationState: {type: string, enum: [primary, secondary, resync]}
                volumeReplicationClass: {type: string, x-kubernetes-validations: [{rule: self == oldSelf}]}
                dataSource:
                  type: object
                  required: [kind, name]
                  properties: {kind: {type: string}, name: {type: string}}
                  x-kubernetes-validations: [{rule: self == oldSelf}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: networkfences.csiaddons.openshift.io}
spec:
  group: csiaddons.openshift.io
  scope: Cluster
  names: {kind: NetworkFence, plural: networkfences}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
              type: object
              required: [cidrs, fenceState, networkFenceClassName]
              properties:
                cidrs: {type: array, items: {type: string}}
                fenceState: {type: string, enum: [Fenced, Unfenced]}
                networkFenceClassName: {type: string, x-kubernetes-validations: [{rule: self == oldSelf}]}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: volumereplicationclasses.replication.storage.openshift.io}
spec:
  group: replication.storage.openshift.io
  scope: Cluster
  names: {kind: VolumeReplicationClass, plural: volumereplicationclasses}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: networkfenceclasses.csiaddons.openshift.io}
spec:
  group: csiaddons.openshift.io
  scope: Cluster
  names: {kind: NetworkFenceClass, plural: networkfenceclasses}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: csiaddonsnodes.csiaddons.openshift.io}
spec:
  group: csiaddons.openshift.io
  scope: Namespaced
  names: {kind: CSIAddonsNode, plural: csiaddonsnodes}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          x-kubernetes-preserve-unknown-fields: true
