apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: placementquotas.portolan.dev}
spec:
  group: portolan.dev
  scope: Namespaced
  names:
    kind: PlacementQuota
    plural: placementquotas
    singular: placementquota
    shortNames: [pq]
    categories: [portolan]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Used, type: string, function: quotaUsed, description: The usage and limits over all clusters.}
        - {name: Per Cluster, type: string, function: quotaClusters, description: The usage and limits on individual clusters.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: The time since the object was created.}
      schema:
        openAPIV3Schema:
          type: object
          description: Limits the resources that a namespace's placements may reserve across the federation. All quotas of a namespace apply. Running replicas are never evicted.
          required: [spec]
          properties:
            spec:
              type: object
              description: The limits.
              properties:
                hard:
                  description: "The limits on the sum over all clusters, with the keys of a ResourceQuota: pods, requests.cpu, requests.memory, requests.ephemeral-storage, or an extended resource such as requests.nvidia.com/gpu."
                  $ref: dev.portolan.Resources
                perCluster:
                  type: array
                  description: The limits on individual clusters. The first matching entry applies.
                  items:
                    type: object
                    required: [hard]
                    properties:
                      clusters:
                        description: The clusters to which these limits apply separately. Defaults to all.
                        $ref: dev.portolan.ClusterAffinity
                      hard:
                        description: The limits on each matching cluster, with the same keys as spec.hard.
                        $ref: dev.portolan.Resources
            status:
              type: object
              description: The current usage of the quota.
              properties:
                hard: {$ref: dev.portolan.Resources, description: The enforced limits over all clusters.}
                used: {$ref: dev.portolan.Resources, description: The resources that the namespace's placements reserve over all clusters.}
                clusters:
                  type: array
                  description: The clusters that have limits of their own.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [cluster]
                  items:
                    type: object
                    required: [cluster]
                    properties:
                      cluster: {$ref: dev.portolan.ClusterName, description: The name of the member cluster.}
                      hard: {$ref: dev.portolan.Resources, description: The enforced limits on this cluster.}
                      used: {$ref: dev.portolan.Resources, description: The resources that the namespace's placements reserve on this cluster.}
