# The expected values are derived by hand from each group's source.
- source: Karmada's spreadConstraints by cluster; the highest scores that can hold the replicas win
  kind: selectByCluster
  clusters:
  - {name: a, provider: p, region: r, score: 15, availableReplicas: 70}
  - {name: b, provider: p, region: r, score: 95, availableReplicas: 9}
  - {name: c, provider: p, region: r, score: 55, availableReplicas: 9}
  cases:
  - {strategy: duplicated, replicas: 3, clusterConstraint: {min: 1, max: 1}, expectedClustersInOrder: [b]}
  - {strategy: duplicated, replicas: 3, clusterConstraint: {min: 2, max: 2}, expectedClustersInOrder: [b, c]}
  - {strategy: dynamicWeight, replicas: 75, clusterConstraint: {min: 2, max: 2}, expectedClustersInOrder: [b, a]}
- source: Karmada's spreadConstraints by region; the highest scores that have enough clusters win
  kind: selectGroups
  groups: [{name: north, clusterCount: 1, score: 90}, {name: south, clusterCount: 3, score: 20}, {name: west, clusterCount: 1, score: 50}]
  cases:
  - {minGroups: 2, maxGroups: 2, minClustersTotal: 2, expectedGroupsInOrder: [north, west]}
  - {minGroups: 2, maxGroups: 2, minClustersTotal: 4, expectedGroupsInOrder: [north, south]}
  - {minGroups: 1, maxGroups: 1, minClustersTotal: 3, expectedGroupsInOrder: [south]}
