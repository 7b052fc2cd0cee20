apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: volumegroups.internal.portolan.dev}
spec:
  group: internal.portolan.dev
  scope: Namespaced
  names:
    kind: VolumeGroup
    plural: volumegroups
    singular: volumegroup
    shortNames: [vg]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Role, type: string, jsonPath: .spec.role, description: The member's desired role.}
        - {name: Epoch, type: integer, jsonPath: .spec.epoch, description: The fencing epoch in which the role was assigned.}
        - {name: Writable, type: boolean, jsonPath: .status.writable, description: Whether the volumes can be written now.}
        - {name: Generation, type: integer, jsonPath: .status.generation, description: The number of the latest complete snapshot.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
        - {name: Message, type: string, priority: 1, jsonPath: .status.message, description: The reason why the agent cannot perform its role.}
      schema:
        openAPIV3Schema:
          type: object
          description: This member cluster's role in replicating one group of volumes. The control cluster writes the spec, and the member's agent acts on it.
          required: [spec]
          properties:
            spec: {$ref: dev.portolan.VolumeGroupSpec, description: The member's desired role.}
            status: {$ref: dev.portolan.VolumeGroupStatus, description: The state that the agent reports.}
