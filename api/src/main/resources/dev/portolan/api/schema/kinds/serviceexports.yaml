apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: serviceexports.multicluster.x-k8s.io}
spec:
  group: multicluster.x-k8s.io
  scope: Namespaced
  names:
    kind: ServiceExport
    plural: serviceexports
    singular: serviceexport
    shortNames: [svcex, svcexport]
    categories: [portolan, multicluster]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Valid, type: string, jsonPath: '.status.conditions[?(@.type=="Valid")].status', description: Whether the service can be exported.}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status', description: Whether the service is exported.}
        - {name: Conflict, type: string, jsonPath: '.status.conditions[?(@.type=="Conflict")].status', description: Whether the export conflicts with others of the same name.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
      schema:
        openAPIV3Schema:
          type: object
          description: Exports the Service with the same name and namespace to every cluster (KEP-1645).
          properties:
            spec: {$ref: io.x-k8s.multicluster.ServiceExportSpec, description: The metadata to export with the Service.}
            status:
              type: object
              description: The observed state of the export.
              properties:
                conditions:
                  type: array
                  description: The conditions Valid, Ready and Conflict.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items: {$ref: v1.Condition}
    - name: v1beta1
      served: true
      storage: false
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Valid, type: string, jsonPath: '.status.conditions[?(@.type=="Valid")].status', description: Whether the service can be exported.}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status', description: Whether the service is exported.}
        - {name: Conflict, type: string, jsonPath: '.status.conditions[?(@.type=="Conflict")].status', description: Whether the export conflicts with others of the same name.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
      schema:
        openAPIV3Schema:
          type: object
          description: Exports the Service with the same name and namespace to every cluster (KEP-1645).
          properties:
            spec: {$ref: io.x-k8s.multicluster.ServiceExportSpec, description: The metadata to export with the Service.}
            status:
              type: object
              description: The observed state of the export.
              properties:
                conditions:
                  type: array
                  description: The conditions Valid, Ready and Conflict.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items: {$ref: v1.Condition}
