apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: retainedcopies.portolan.dev}
spec:
  group: portolan.dev
  scope: Cluster
  names:
    kind: RetainedCopy
    plural: retainedcopies
    singular: retainedcopy
    categories: [portolan]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Group, type: string, jsonPath: .status.group, description: The volume group whose protection has ended.}
        - {name: Member, type: string, jsonPath: .status.member, description: The member that holds the copy.}
        - {name: Until, type: string, jsonPath: .status.keepUntil, description: The end of the grace period.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
      schema:
        openAPIV3Schema:
          type: object
          description: The snapshots that one node keeps of a volume group whose protection has ended. Its volume agent creates the object, and the control cluster mirrors it. Deleting the object deletes no data.
          properties:
            spec:
              type: object
              description: The requests to the node's agent.
              properties:
                purge: {type: boolean, description: Deletes the snapshots now. This cannot be undone.}
                send:
                  type: object
                  description: The generation that a Restore needs. The control cluster sets it in the member.
                  required: [generation, to]
                  properties:
                    generation: {type: integer, format: int64, minimum: 0, description: The snapshot's number.}
                    to:
                      type: object
                      description: The agent of the primary that receives it.
                      required: [member, address, port]
                      properties:
                        member: {$ref: dev.portolan.ClusterName, description: The receiving member.}
                        address: {type: string, description: The agent's address.}
                        port: {type: integer, format: int32, minimum: 1, maximum: 65535, description: The agent's port.}
            status:
              type: object
              description: The place and the content of the copy.
              required: [member, group, keepUntil]
              properties:
                member: {$ref: dev.portolan.ClusterName, description: The member that holds the copy.}
                node: {type: string, maxLength: 253, description: The node that holds the copy.}
                group: {type: string, description: The volume group as NAMESPACE/APPLICATION/GROUP.}
                points: {type: array, maxItems: 256, items: {$ref: dev.portolan.RestorePoint}, description: "The generations, newest first."}
                bytes: {type: integer, format: int64, minimum: 0, description: The room that the copy takes on the node.}
                keepUntil: {type: string, format: date-time, description: "The end of the grace period, at which the agent deletes the copy."}
                grant:
                  type: object
                  description: The last grant that the node was given. The control cluster lists only copies whose grant it has signed for their member.
                  properties:
                    epoch: {type: integer, format: int64, minimum: 0, description: The epoch of the grant.}
                    primary: {$ref: dev.portolan.ClusterName, description: The primary of that epoch.}
                    signature: {type: string, maxLength: 64, description: The signature from the VolumeGroup's spec.}
