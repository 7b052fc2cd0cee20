# The expected values are derived by hand from each group's source.
- source: Webster's method, which Karmada uses; each replica goes to the highest weight / (2 * replicas + 1)
  strategy: webster
  clusters: [{name: a, weight: 61}, {name: b, weight: 28}, {name: c, weight: 11}]
  cases: # The quotients in order: a 61, b 28, a 20.3, a 12.2, c 11, b 9.3, a 8.7, a 6.8, b 5.6, a 5.5.
  - {replicas: 1, expected: {a: 1}}
  - {replicas: 4, expected: {a: 3, b: 1}}
  - {replicas: 5, expected: {a: 3, b: 1, c: 1}}
  - {replicas: 9, expected: {a: 5, b: 3, c: 1}}
- source: Karmada's PropagationPolicy reference, weightPreference
  clusters: [{name: a, allocatableReplicas: 50}, {name: b, allocatableReplicas: 20}]
  replicas: 14
  cases:
  - {strategy: dynamicWeight, expected: {a: 10, b: 4}}
  - {strategy: staticWeight, expected: {a: 7, b: 7}}
  - {strategy: staticWeight, staticWeightList: [{clusterNames: [a], weight: 1}, {clusterNames: [b], weight: 6}], expected: {a: 2, b: 12}}
