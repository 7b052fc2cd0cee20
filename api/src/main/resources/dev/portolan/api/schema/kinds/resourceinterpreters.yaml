apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: resourceinterpreters.portolan.dev}
spec:
  group: portolan.dev
  scope: Cluster
  names:
    kind: ResourceInterpreter
    plural: resourceinterpreters
    singular: resourceinterpreter
    categories: [portolan]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
      schema:
        openAPIV3Schema:
          type: object
          description: Describes a custom kind as a workload, so that its objects are divided, reserve capacity and fail over like Deployments. It has the name of the kind's CustomResourceDefinition, such as caches.example.com.
          required: [spec]
          properties:
            spec:
              type: object
              description: Field paths, and CEL expressions over the variable object.
              properties:
                replicasPath: {type: string, description: "The field that holds the replica count, such as .spec.size. Each member gets its share there. Defaults to specReplicasPath of the scale subresource. Without either, an object counts as one replica."}
                podTemplate: {type: string, description: "An expression that returns the pod template of one replica. It gives the requests, node constraints, labels and dependencies."}
                parts: {type: string, description: "An expression that returns the pods of a replica that has several, as a list of maps with count and template. It replaces podTemplate and requests, and the default of replicasPath."}
                requests: {type: string, description: "An expression that returns the requests of one replica, as a map from resource name to quantity. It replaces those of podTemplate."}
                dependencies: {type: string, description: "An expression that returns further objects to bring along, as a list of maps with kind and name. The kinds are ConfigMap, Secret, PersistentVolumeClaim, Service and ServiceAccount."}
                readyReplicas: {type: string, description: "An expression that returns the ready replicas of a member's copy. Defaults to the number of ready pods that the copy owns."}
                healthy: {type: string, description: "An expression that returns whether a member's copy works. If it is false, no replica of the copy is ready. If it is true and readyReplicas is not set, all are."}
                finished: {type: string, description: "An expression that returns whether a member's copy has completed or failed for good. If it is set, objects run once, like Jobs."}
                status: {type: string, description: "An expression that returns a map of fields for the template's status. The variable copies lists the members' copies that have a status."}
                statefulSet: {type: string, description: "An expression that returns the StatefulSet that the operator creates, as a map with metadata.name and spec.volumeClaimTemplates. It names the claims, so that an object stays with its data."}
                initContainersPath: {type: string, description: "The field whose init containers the operator adds to its pods, such as .spec.initContainers. Portolan puts the gate there. A ProtectedApplication needs this and statefulSet."}
                unprotectable: {type: string, description: "An expression that returns why an object cannot be protected, or an empty string. Use it for settings with which the operator ignores the gate, or creates other claims."}
