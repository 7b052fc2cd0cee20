apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: removals.internal.portolan.dev}
spec:
  group: internal.portolan.dev
  scope: Cluster
  names:
    kind: Removal
    plural: removals
    singular: removal
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Resource, type: string, jsonPath: .spec.template.resource, description: The template's type.}
        - {name: Namespace, type: string, jsonPath: .spec.template.namespace, description: The template's namespace.}
        - {name: Template, type: string, jsonPath: .spec.template.name, description: The template's name.}
      schema:
        openAPIV3Schema:
          type: object
          description: The causes for deleting the copies of one template. Portolan writes it, and keeps it until every member has acted on it or has left. If you delete it, the copies stay.
          required: [spec]
          properties:
            spec: {$ref: dev.portolan.Removal, description: The template and the causes.}
