apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: memberservices.portolan.dev}
spec:
  group: portolan.dev
  scope: Namespaced
  names:
    kind: MemberService
    plural: memberservices
    singular: memberservice
    shortNames: [ms]
    categories: [portolan]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Service, type: string, jsonPath: .spec.service, description: The service.}
        - {name: Cluster, type: string, jsonPath: .spec.cluster, description: The member.}
        - {name: Ready, type: string, function: serviceReady, description: "Endpoints that are ready, of all."}
        - {name: Gateways, type: string, function: serviceGateways, description: Where it can be reached from outside.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: How old it is.}
      schema:
        openAPIV3Schema:
          type: object
          description: "A service as one member has it, named SERVICE.CLUSTER; written by the system."
          required: [spec]
          properties:
            spec:
              type: object
              description: What the member reports.
              required: [service, cluster]
              properties:
                service: {type: string, description: The service's name.}
                cluster: {$ref: dev.portolan.ClusterName, description: The member.}
                headless: {type: boolean, description: Whether it has no cluster IP on purpose.}
                ports:
                  type: array
                  description: Its ports.
                  items: {$ref: io.x-k8s.multicluster.ServicePort}
                clusterIps:
                  type: array
                  description: Its virtual addresses inside the member.
                  items: {type: string}
                importIps:
                  type: array
                  description: Addresses of the derived service that imports it into this member.
                  items: {type: string}
                gatewayAddresses:
                  type: array
                  description: Where it can be reached from outside the member.
                  items: {type: string}
                endpoints:
                  type: array
                  description: The addresses behind it.
                  items:
                    type: object
                    required: [address]
                    properties:
                      address: {type: string, description: An IP address.}
                      hostname: {type: string, description: The name that it has in a headless service.}
                      ready: {type: boolean, description: Whether it takes traffic.}
                      nodeName: {type: string, description: The node of the pod.}
                      zone: {type: string, description: The zone of that node.}
                      ports:
                        type: array
                        description: "The ports that the endpoint listens on, if they differ from targetPorts."
                        items: {$ref: io.x-k8s.multicluster.ServicePort}
                answer: {type: string, enum: ["", gateways], description: "What DNS answers with: gateways, or empty for the usual."}
                labels:
                  type: object
                  description: The service's labels.
                  additionalProperties: {type: string}
                targetPorts:
                  type: array
                  description: "The ports by the same names, with the numbers that the endpoints listen on."
                  items: {$ref: io.x-k8s.multicluster.ServicePort}
                sessionAffinitySeconds: {type: integer, format: int32, minimum: 1, maximum: 86400, description: For how long a client stays at one endpoint; absent where it does not.}
                exportedAt: {type: string, format: date-time, description: Since when the member has a ServiceExport of its own for it.}
                servingSince: {type: string, format: date-time, description: Since when it has had ready endpoints.}
                drained: {type: boolean, description: Whether it gets no new clients here while others can take them.}
                exportedMetadata:
                  type: object
                  description: What its exports give to the imports.
                  properties:
                    labels:
                      type: object
                      description: Their labels.
                      additionalProperties: {type: string}
                    annotations:
                      type: object
                      description: Their annotations.
                      additionalProperties: {type: string}
                externalName: {type: boolean, description: "Whether the Service is of type ExternalName, which cannot be exported."}
                traffic:
                  type: object
                  description: The routing fields of the Service.
                  properties:
                    ipFamilies: {type: array, items: {type: string, enum: [IPv4, IPv6]}, description: "The IP families, the primary one first."}
                    internalTrafficPolicy: {type: string, description: Cluster or Local.}
                    trafficDistribution: {type: string, description: A preference such as PreferClose.}
