# The cases of StatusDifferentialIT. Each update is a merge patch of the status, and an accepted one is stored.
sequences:
  - in: /api/v1/namespaces
    object: {metadata: {name: statuses}}
    updates: [{phase: Terminating}, {phase: Active}]
  - in: /apis/batch/v1/namespaces/statuses/jobs
    object: {metadata: {name: indexed}, spec: {completionMode: Indexed, completions: 6, parallelism: 6, backoffLimitPerIndex: 1, template: {spec: {restartPolicy: Never, containers: [{name: a, image: "a:1"}]}}}}
    updates:
      - {completedIndexes: "0,2-3", succeeded: 3, startTime: "2026-01-02T00:00:00Z"}
      - {succeeded: 2}
      - {completedIndexes: "2,1"}
      - {completedIndexes: "1-1"}
      - {completedIndexes: "6"}
      - {failedIndexes: "x"}
      - {failedIndexes: "3-4"}
      - {failedIndexes: "4"}
      - {startTime: "2026-01-03T00:00:00Z"}
      - {uncountedTerminatedPods: {succeeded: [a, ""], failed: [a]}}
      - {uncountedTerminatedPods: {failed: [a]}, completionTime: "2026-01-01T00:00:00Z", conditions: [{type: SuccessCriteriaMet, status: "True"}, {type: Complete, status: "True"}]}
  - in: /apis/batch/v1/namespaces/statuses/jobs
    object: {metadata: {name: plain}, spec: {completions: 2, template: {spec: {restartPolicy: Never, containers: [{name: a, image: "a:1"}]}}}}
    updates: [{completedIndexes: "0"}, {failedIndexes: "1"}, {succeeded: 1}, {succeeded: 0}]
  - in: /api/v1/namespaces/statuses/pods
    object: {metadata: {name: a}, spec: {restartPolicy: Never, containers: [{name: a, image: "a:1"}]}}
    updates:
      - {conditions: [{type: "a b", status: "True", observedGeneration: -1}]}
      - {podIP: x}
      - {podIPs: [{ip: 10.0.0.1}, {ip: 10.0.0.2}]}
      - {hostIP: x, hostIPs: [{ip: x}]}
      - {qosClass: BestEffort, containerStatuses: [{name: a, state: {terminated: {exitCode: 1}}}]}
      - {qosClass: Burstable}
      - {containerStatuses: [{name: a, state: {running: {}}, user: {linux: {uid: -1, gid: 0}}}]}
  - in: /api/v1/namespaces/statuses/persistentvolumeclaims
    object: {metadata: {name: a}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
    updates: [{allocatedResources: {cpu: "1"}}, {allocatedResources: {storage: "-1"}}, {allocatedResourceStatuses: {storage: x}}, {allocatedResourceStatuses: {a.io/b: NodeResizePending}}]
  - in: /api/v1/namespaces/statuses/resourcequotas
    object: {metadata: {name: a}, spec: {hard: {services: "1"}}}
    updates: [{hard: {other: "1"}, used: {services: 500m}}, {used: {services: "1"}}]
  - in: /apis/policy/v1/namespaces/statuses/poddisruptionbudgets
    object: {metadata: {name: a}, spec: {minAvailable: 1}}
    updates:
      - {conditions: [{type: A}, {type: A, status: "True", reason: "a b", lastTransitionTime: "2026-01-01T00:00:00Z"}]}
      - {conditions: [{type: A, status: "True", reason: B, lastTransitionTime: "2026-01-01T00:00:00Z"}]}
  - in: /apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies
    object: {metadata: {name: statuses}, spec: {validations: [{expression: "true"}], matchConstraints: {resourceRules: [{apiGroups: [a.io], apiVersions: [v1], operations: [CREATE], resources: [a]}]}}}
    updates: [{conditions: [{type: A}], typeChecking: {expressionWarnings: [{}]}}]
  - in: /apis/resource.k8s.io/v1/namespaces/statuses/resourceclaims
    object: {metadata: {name: a}, spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}}
    updates:
      - {reservedFor: [{resource: pods, name: a}]}
      - {allocation: {devices: {results: [{request: gpu, driver: "a b", pool: a, device: A}]}}}
      - {allocation: {devices: {results: [{request: gpu, driver: a.io, pool: a, device: a}]}}}
      - {allocation: {devices: {results: [{request: gpu, driver: a.io, pool: a, device: b}]}}}
