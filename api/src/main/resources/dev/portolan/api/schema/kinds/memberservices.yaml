apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: memberservices.internal.portolan.dev}
spec:
  group: internal.portolan.dev
  scope: Namespaced
  names:
    kind: MemberService
    plural: memberservices
    singular: memberservice
    shortNames: [ms]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Service, type: string, jsonPath: .spec.service, description: The name of the Service.}
        - {name: Cluster, type: string, jsonPath: .spec.cluster, description: The name of the member cluster.}
        - {name: Ready, type: string, function: serviceReady, description: The number of ready endpoints and the total.}
        - {name: Gateways, type: string, function: serviceGateways, description: The addresses that are reachable from outside the member.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
      schema:
        openAPIV3Schema:
          type: object
          description: The observed state of one Service in one member cluster, named SERVICE.CLUSTER. Portolan writes it.
          required: [spec]
          properties:
            spec: {$ref: dev.portolan.MemberServiceSpec, description: The Service as the member reports it.}
