apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: serviceimports.multicluster.x-k8s.io}
spec:
  group: multicluster.x-k8s.io
  scope: Namespaced
  names:
    kind: ServiceImport
    plural: serviceimports
    singular: serviceimport
    shortNames: [svcim, svcimport]
    categories: [portolan, multicluster]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Type, type: string, jsonPath: .spec.type, description: ClusterSetIP or Headless.}
        - {name: IP, type: string, function: importIps, jsonPath: .spec.ips, description: The service's IPs in this cluster.}
        - {name: Clusters, type: string, function: importClusters, jsonPath: .status.clusters, description: The clusters that export the service.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
      schema:
        openAPIV3Schema:
          type: object
          description: A service that one or more clusters export (KEP-1645). Portolan writes it.
          properties:
            spec: {$ref: io.x-k8s.multicluster.ServiceImportSpec, description: The merged properties of the exported Services.}
            status:
              type: object
              description: The exporting clusters and the state of the import.
              properties:
                endpointSliceObjects: {type: string, enum: [Present, Absent], description: Whether this cluster has EndpointSlices for the import.}
                clusters:
                  type: array
                  description: The clusters that export the service.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [cluster]
                  items:
                    type: object
                    required: [cluster]
                    properties:
                      cluster: {type: string, description: The cluster's name.}
                conditions:
                  type: array
                  description: The import's conditions.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items: {$ref: v1.Condition}
    - name: v1beta1
      served: true
      storage: false
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Type, type: string, jsonPath: .spec.type, description: ClusterSetIP or Headless.}
        - {name: IP, type: string, function: importIps, jsonPath: .spec.ips, description: The service's IPs in this cluster.}
        - {name: Clusters, type: string, function: importClusters, jsonPath: .status.clusters, description: The clusters that export the service.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
      schema:
        openAPIV3Schema:
          type: object
          description: A service that one or more clusters export (KEP-1645). Portolan writes it.
          properties:
            spec: {$ref: io.x-k8s.multicluster.ServiceImportSpec, description: The merged properties of the exported Services.}
            status:
              type: object
              description: The exporting clusters and the state of the import.
              properties:
                endpointSliceObjects: {type: string, enum: [Present, Absent], description: Whether this cluster has EndpointSlices for the import.}
                clusters:
                  type: array
                  description: The clusters that export the service.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [cluster]
                  items:
                    type: object
                    required: [cluster]
                    properties:
                      cluster: {type: string, description: The cluster's name.}
                conditions:
                  type: array
                  description: The import's conditions.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items: {$ref: v1.Condition}
