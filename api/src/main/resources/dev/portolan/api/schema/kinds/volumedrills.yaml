apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: volumedrills.internal.portolan.dev}
spec:
  group: internal.portolan.dev
  scope: Namespaced
  names:
    kind: VolumeDrill
    plural: volumedrills
    singular: volumedrill
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Application, type: string, jsonPath: .spec.application, description: The name of the ProtectedApplication.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
      schema:
        openAPIV3Schema:
          type: object
          description: A drill in this member cluster. The volume agents restore the newest snapshots into the drill's claims. The object owns the drill's claims, pods and NetworkPolicy.
          required: [spec]
          properties:
            spec: {$ref: dev.portolan.VolumeDrillSpec, description: The volumes to restore.}
            status: {$ref: dev.portolan.VolumeDrillStatus, description: The progress that the volume agents report.}
