apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: dnsendpoints.externaldns.k8s.io}
spec:
  group: externaldns.k8s.io
  scope: Namespaced
  names:
    kind: DNSEndpoint
    plural: dnsendpoints
    singular: dnsendpoint
    categories: [portolan]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Accepted, type: string, jsonPath: '.status.conditions[?(@.type=="Accepted")].status', description: Whether all of the object's DNS names may be served.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
      schema:
        openAPIV3Schema:
          type: object
          description: DNS records to publish, in the format of ExternalDNS. The globalname plugin serves them.
          required: [spec]
          properties:
            spec:
              type: object
              description: The records to publish.
              properties:
                endpoints:
                  type: array
                  description: The record sets, each with one name and type.
                  items:
                    type: object
                    required: [dnsName]
                    properties:
                      dnsName: {type: string, description: The fully qualified DNS name.}
                      recordType: {type: string, description: "The record type, such as A, AAAA, CNAME, TXT, MX or SRV. Defaults to A."}
                      targets:
                        type: array
                        description: The data of each record, in zone file syntax.
                        items: {type: string}
                      recordTTL: {type: integer, format: int64, minimum: 0, description: The TTL in seconds. Defaults to 300.}
                      setIdentifier: {type: string, description: "Distinguishes several record sets of one name and type. They are served together; of CNAMEs, only the first."}
                      labels: {type: object, additionalProperties: {type: string}, description: Metadata of ExternalDNS. Stored and not interpreted.}
                      providerSpecific:
                        type: array
                        description: Settings for the providers of ExternalDNS. Stored and not interpreted.
                        items:
                          type: object
                          properties:
                            name: {type: string, description: The name of the setting.}
                            value: {type: string, description: The value of the setting.}
            status:
              type: object
              description: The outcome of the checks for delegation, ownership and limits.
              properties:
                observedGeneration: {type: integer, format: int64, description: The generation that was checked.}
                conditions:
                  type: array
                  description: The condition Accepted.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items: {$ref: dev.portolan.Condition}
