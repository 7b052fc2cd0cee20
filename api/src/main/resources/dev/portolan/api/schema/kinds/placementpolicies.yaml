apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: placementpolicies.portolan.dev}
spec:
  group: portolan.dev
  scope: Namespaced
  names:
    kind: PlacementPolicy
    plural: placementpolicies
    singular: placementpolicy
    shortNames: [pp]
    categories: [portolan]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Selects, type: string, function: policySelects, description: The objects that the policy selects.}
        - {name: Replicas, type: string, function: policyReplicas, description: The strategy for dividing replicas.}
        - {name: Accepted, type: string, jsonPath: '.status.conditions[?(@.type=="Accepted")].status', description: Whether the policy is accepted and in effect.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
        - {name: Priority, type: integer, priority: 1, jsonPath: .spec.priority, description: The precedence among policies that select the same object.}
        - {name: Author, type: string, priority: 1, jsonPath: .status.author.user, description: The user with whose RBAC permissions the policy acts.}
        - {name: Message, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Accepted")].message', description: The number of selected objects.}
      schema:
        openAPIV3Schema:
          type: object
          description: Selects objects in its namespace, chooses the member clusters to propagate them to, and divides their replicas.
          required: [spec]
          properties:
            spec: {$ref: dev.portolan.PlacementPolicySpec, description: The objects to place and the rules for placing them.}
            status:
              type: object
              description: The observed state of the policy.
              properties:
                author: {$ref: dev.portolan.PolicyAuthor, description: The user with whose RBAC permissions the policy acts.}
                conditions:
                  type: array
                  description: The policy's conditions. Accepted shows whether it is in effect.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items: {$ref: dev.portolan.Condition}
                selected: {type: integer, format: int32, minimum: 0, description: The number of objects to which the policy applies.}
