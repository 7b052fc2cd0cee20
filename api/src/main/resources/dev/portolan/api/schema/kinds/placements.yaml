apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: placements.portolan.dev}
spec:
  group: portolan.dev
  scope: Namespaced
  names:
    kind: Placement
    plural: placements
    singular: placement
    shortNames: [pl]
    categories: [portolan]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Workload, type: string, function: placementWorkload, description: What is placed.}
        - {name: Replicas, type: integer, jsonPath: .spec.replicas, description: How many were asked for.}
        - {name: Clusters, type: string, function: placementClusters, description: Where it is placed.}
        - {name: Ready, type: string, function: placementReady, description: "Ready replicas of those placed; for an object without pods, clusters that have it."}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: How old the placement is.}
        - {name: Policy, type: string, priority: 1, jsonPath: .spec.policy, description: What asked for it.}
        - {name: Reason, type: string, priority: 1, jsonPath: .status.reason, description: Why it is there.}
      schema:
        openAPIV3Schema:
          type: object
          description: A decision in force and what has become of it; written by the system.
          required: [spec]
          properties:
            spec:
              type: object
              description: The decision.
              required: [workload]
              properties:
                workload: {$ref: dev.portolan.Workload, description: The object that is placed.}
                policy: {type: string, description: The policy that asked for it.}
                replicas: {type: integer, format: int32, minimum: 0, description: How many replicas were asked for.}
                request: {$ref: dev.portolan.Resources, description: What one pod requests; a cluster's reservation is this times its replicas.}
                clusters:
                  type: array
                  description: Where it goes.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [cluster]
                  items: {$ref: dev.portolan.ClusterReplicas}
                dependencies:
                  type: array
                  description: Objects that are carried to the same clusters.
                  items:
                    type: object
                    required: [plural, name]
                    properties:
                      group: {type: string, description: The API group; empty for the core group.}
                      plural: {type: string, description: "The plural of the kind, as configmaps."}
                      name: {type: string, description: The object's name.}
                basedOn: {type: string, pattern: "^[0-9]+$", description: The revision of the fleet that the decision was made on.}
                madeAt: {type: string, format: date-time, description: When the decision was made.}
                turn: {type: integer, format: int32, minimum: 0, description: How many decisions were made on the same revision before it.}
            status:
              type: object
              description: What has become of the decision.
              properties:
                conditions:
                  type: array
                  description: "Facts about it: Scheduled, Applied, Healthy."
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items: {$ref: dev.portolan.Condition}
                unplaced: {type: integer, format: int32, minimum: 0, description: Replicas that no cluster had room for.}
                reason: {type: string, description: The decision in one sentence.}
                verdicts:
                  type: array
                  description: "What the decision says of the clusters with the most replicas and of the best that were not needed; `portolan explain` tells of all."
                  items:
                    type: object
                    required: [cluster]
                    properties:
                      cluster: {$ref: dev.portolan.ClusterName, description: The cluster.}
                      replicas: {type: integer, format: int32, description: How many it got.}
                      fits: {type: integer, format: int32, description: How many it could take; -1 where that was not counted.}
                      total: {type: number, format: double, description: "The weighted sum of its scores, 0 to 100."}
                      scores:
                        type: array
                        description: Each score.
                        items:
                          type: object
                          properties:
                            name: {type: string, description: What is scored.}
                            value: {type: number, format: double, description: 0 (worst) to 100 (best).}
                            weight: {type: number, format: double, description: How much it counts.}
                            detail: {type: string, description: The measured number behind it with its unit.}
                      refusedBy: {type: string, description: The filter that refused the cluster; empty where none did.}
                      reason: {type: string, description: Why it was refused or got what it got.}
                refusals:
                  type: object
                  description: How many clusters each filter refused.
                  additionalProperties: {type: integer, format: int32}
                clusters:
                  type: array
                  description: What each cluster reports.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [cluster]
                  items:
                    type: object
                    required: [cluster]
                    properties:
                      cluster: {$ref: dev.portolan.ClusterName, description: The cluster.}
                      applied: {type: string, pattern: "^[0-9]+$", description: The revision of the template that it has.}
                      ready: {type: integer, format: int32, description: Ready replicas.}
                      observed: {$ref: dev.portolan.Resources, description: What its pods use there.}
                      message: {type: string, description: What keeps it from being applied or ready.}
                      pending: {type: integer, format: int32, description: Pods that no node there takes.}
                      pendingSince: {type: string, format: date-time, description: When the first of them was refused; after five minutes they are placed anew.}
                      refusal:
                        type: object
                        description: Present if the cluster refuses to create pods, or did so recently.
                        required: [since]
                        properties:
                          accepted: {type: integer, format: int32, minimum: 0, description: The number of pods that it did create. Its share is limited to this.}
                          message: {type: string, description: The cluster's own words.}
                          since: {type: string, format: date-time, description: When the refusal was first seen. The refused replicas move 15 seconds later.}
                          retryAt: {type: string, format: date-time, description: When the cluster may get more replicas again.}
                history:
                  type: array
                  description: "Decisions of the past, the newest first."
                  items:
                    type: object
                    properties:
                      at: {type: string, format: date-time, description: When it was decided.}
                      clusters:
                        type: array
                        description: Where to.
                        items: {$ref: dev.portolan.ClusterReplicas}
                      reason: {type: string, description: Why.}
                retainedVolumes:
                  type: array
                  description: The number of replicas with volumes, for each cluster that is assigned fewer now. Replicas resume there.
                  items: {$ref: dev.portolan.ClusterReplicas}
                nominated:
                  type: array
                  description: Room that others make for replicas without a place.
                  items: {$ref: dev.portolan.ClusterReplicas}
                preempted: {type: integer, format: int32, description: "How many of the unplaced replicas have given way to others, and do not run on where they were."}
                opinions:
                  type: array
                  description: What plug-ins said when it was decided.
                  items:
                    type: object
                    required: [plugin]
                    properties:
                      plugin: {type: string, description: The PlacementPlugin.}
                      at: {type: string, format: date-time, description: When it said so.}
                      fault: {type: string, description: Why there was no newer answer.}
                      clusters:
                        type: array
                        description: What it said of each cluster.
                        items:
                          type: object
                          required: [cluster]
                          properties:
                            cluster: {$ref: dev.portolan.ClusterName, description: The cluster.}
                            score: {type: number, format: double, description: 0 (worst) to 100 (best).}
                            refusal: {type: string, description: Why nothing new may be placed there.}
