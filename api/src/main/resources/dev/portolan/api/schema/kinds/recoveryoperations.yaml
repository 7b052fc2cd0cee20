apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: recoveryoperations.portolan.dev}
spec:
  group: portolan.dev
  scope: Namespaced
  names:
    kind: RecoveryOperation
    plural: recoveryoperations
    singular: recoveryoperation
    shortNames: [ro]
    categories: [portolan]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Type, type: string, jsonPath: .spec.type, description: The type of the operation.}
        - {name: Application, type: string, jsonPath: .spec.application, description: The name of the ProtectedApplication.}
        - {name: Target, type: string, jsonPath: .spec.target, description: The target member cluster.}
        - {name: Phase, type: string, jsonPath: .status.phase, description: The current phase.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
        - {name: Message, type: string, priority: 1, jsonPath: .status.message, description: The latest status message.}
      schema:
        openAPIV3Schema:
          type: object
          description: A request for one disaster recovery operation on a ProtectedApplication. It runs once.
          required: [spec]
          properties:
            spec:
              type: object
              description: The requested operation.
              required: [application, type]
              properties:
                application: {type: string, description: The ProtectedApplication in the same namespace.}
                type: {type: string, enum: [Failover, Relocate, Failback, Drill, Restore], description: Failover replaces a lost primary. Relocate is a planned move. Failback returns to the preferred member. Drill tests recovery while the primary keeps running. Restore returns to an older snapshot.}
                target: {$ref: dev.portolan.ClusterName, description: The target member cluster. Defaults to the one with the best copy.}
                expectedEpoch: {type: integer, format: int64, minimum: 0, description: A precondition. The operation is rejected if the application has a different epoch.}
                acceptDataLoss: {type: boolean, default: false, description: Whether to proceed even if writes made after the latest copy would be lost.}
                generation: {type: integer, format: int64, minimum: 1, description: The snapshot generation from which Restore and Drill start. Defaults to the latest.}
            status:
              type: object
              description: The progress of the operation.
              properties:
                phase: {type: string, enum: ["", Pending, Running, Succeeded, Failed], description: The current phase.}
                message: {type: string, description: A description of the latest step or of what the operation is waiting for.}
                startTime: {type: string, format: date-time, description: The time at which the operation started.}
                completionTime: {type: string, format: date-time, description: The time at which the operation ended.}
                conditions:
                  type: array
                  description: The operation's conditions.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items: {$ref: dev.portolan.Condition}
