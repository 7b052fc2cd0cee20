apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: volumesnapshots.snapshot.storage.k8s.io}
spec:
  group: snapshot.storage.k8s.io
  scope: Namespaced
  names:
    kind: VolumeSnapshot
    plural: volumesnapshots
    singular: volumesnapshot
    shortNames: [vs]
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: ReadyToUse, type: boolean, jsonPath: .status.readyToUse, description: Whether a volume can be restored from the snapshot.}
        - {name: SourcePVC, type: string, jsonPath: .spec.source.persistentVolumeClaimName, description: The source PersistentVolumeClaim.}
        - {name: SourceSnapshotContent, type: string, jsonPath: .spec.source.volumeSnapshotContentName, description: The pre-existing source VolumeSnapshotContent.}
        - {name: RestoreSize, type: string, jsonPath: .status.restoreSize, description: The minimum size of a volume restored from the snapshot.}
        - {name: SnapshotClass, type: string, jsonPath: .spec.volumeSnapshotClassName, description: The name of the VolumeSnapshotClass.}
        - {name: SnapshotContent, type: string, jsonPath: .status.boundVolumeSnapshotContentName, description: The VolumeSnapshotContent to which the snapshot is bound.}
        - {name: CreationTime, type: date, jsonPath: .status.creationTime, description: The time at which the snapshot was taken.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
      schema:
        openAPIV3Schema:
          type: object
          description: A snapshot of a volume.
          required: [spec]
          properties:
            spec:
              type: object
              description: The requested snapshot.
              required: [source]
              properties:
                source:
                  type: object
                  description: The source of the snapshot. Set exactly one field.
                  properties:
                    persistentVolumeClaimName: {type: string, description: The PersistentVolumeClaim to snapshot.}
                    volumeSnapshotContentName: {type: string, description: The VolumeSnapshotContent of an existing snapshot.}
                volumeSnapshotClassName: {type: string, description: The VolumeSnapshotClass to use. Omit it for the default class.}
            status:
              type: object
              description: The observed state of the snapshot.
              properties:
                boundVolumeSnapshotContentName: {type: string, description: The VolumeSnapshotContent to which the snapshot is bound.}
                creationTime: {type: string, format: date-time, description: The time at which the snapshot was taken.}
                readyToUse: {type: boolean, description: Whether a volume can be restored from the snapshot.}
                restoreSize: {type: string, format: quantity, description: The minimum size of a volume restored from the snapshot.}
                error:
                  type: object
                  description: "The last error, if there is one."
                  properties:
                    time: {type: string, format: date-time, description: The time of the error.}
                    message: {type: string, description: The error message.}
