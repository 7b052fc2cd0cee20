# The cases of StatusDifferentialIT. Each update is a merge patch of the status, and an accepted one is stored. The update `delete` deletes the object.
# The text a*N stands for N letters. Of the returned object, only the status fields that begin with `compare` are compared.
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
      - {startTime: "2026-01-02T02:00:00+02:00"}
      - {uncountedTerminatedPods: {succeeded: [a, ""], failed: [a]}}
      - {uncountedTerminatedPods: {failed: [a]}, completionTime: "2026-01-01T00:00:00Z", conditions: [{type: SuccessCriteriaMet, status: "True"}, {type: Complete, status: "True"}]}
  - in: /apis/batch/v1/namespaces/statuses/jobs
    object: {metadata: {name: plain}, spec: {completions: 2, template: {spec: {restartPolicy: Never, containers: [{name: a, image: "a:1"}]}}}}
    updates:
      - {completedIndexes: "0"}
      - {failedIndexes: "1"}
      - {succeeded: 1}
      - {succeeded: 0}
      - {startTime: "2026-01-02T00:00:00Z", completionTime: "2026-01-02T01:00:00+02:00", conditions: [{type: SuccessCriteriaMet, status: "True"}, {type: Complete, status: "True"}]}
      - {startTime: "2026-01-02T00:00:00Z", completionTime: "2026-01-01T23:00:00-02:00", conditions: [{type: SuccessCriteriaMet, status: "True"}, {type: Complete, status: "True"}]}
      - {completionTime: "2026-01-02T01:00:00Z"}
      - {completionTime: "2026-01-02T02:00:00Z"}
  - in: /api/v1/namespaces/statuses/pods
    object: {metadata: {name: a}, spec: {restartPolicy: Never, containers: [{name: a, image: "a:1"}], resourceClaims: [{name: gpu, resourceClaimTemplateName: a}]}}
    compare: podIP
    updates:
      - {conditions: [{type: "a b", status: "True", observedGeneration: -1}]}
      - {podIP: x}
      - {podIPs: [{ip: 10.0.0.1}, {ip: 10.0.0.2}]}
      - {podIPs: [{ip: 10.0.0.1}, {ip: "fd00::1"}]}
      - {podIPs: [{ip: x}]}
      - {podIP: 10.0.0.2}
      - {podIP: null, podIPs: [{ip: 10.0.0.3}]}
      - {hostIP: x, hostIPs: [{ip: x}]}
      - {hostIPs: [{ip: 10.0.0.1}]}
      - {hostIP: 10.0.0.1, hostIPs: [{ip: 10.0.0.1}]}
      - {hostIP: 10.0.0.2}
      - {resourceClaimStatuses: [{name: other}, {}]}
      - {resourceClaimStatuses: [{name: gpu, resourceClaimName: a}]}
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
    updates:
      - {conditions: [{type: A}], typeChecking: {expressionWarnings: [{}]}}
      - {typeChecking: {expressionWarnings: [{warning: a, fieldRef: " "}, {warning: a, fieldRef: "spec["}, {warning: a, fieldRef: "spec.a[x]"}, {warning: a, fieldRef: "%"}]}}
      - {typeChecking: {expressionWarnings: [{warning: a, fieldRef: "spec.validations[0].expression"}, {warning: a, fieldRef: .spec}]}}
  - in: /apis/resource.k8s.io/v1/namespaces/statuses/resourceclaims
    object: {metadata: {name: a}, spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}}
    updates:
      - {reservedFor: [{resource: pods, name: a}]}
      - {allocation: {devices: {results: [{request: gpu, driver: "a b", pool: a, device: A}]}}}
      - {allocation: {devices: {results: [{request: gpu, driver: a.io, pool: a, device: a}]}}}
      - {allocation: {devices: {results: [{request: gpu, driver: a.io, pool: a, device: b}]}}}
  - in: /apis/resource.k8s.io/v1/namespaces/statuses/resourceclaims
    object: {metadata: {name: b, finalizers: [a.io/b]}, spec: {devices: {requests: [{name: gpu, firstAvailable: [{name: big, deviceClassName: gpu}]}]}}}
    compare: devices
    updates:
      - {allocation: {devices: {results: [{request: other, driver: a*64, pool: a//b, device: a}, {request: gpu/small, driver: a.io, pool: a*200/a*200, device: a}, {}]}}}
      - {allocation: {devices: {config: [{source: FromClaim, requests: [gpu, gpu, other], opaque: {}}, {source: FromClass, opaque: {driver: a.io, parameters: {a: a*10240}}}]}}}
      - {allocation: {devices: {config: [{source: FromClass, opaque: {driver: a.io, parameters: [1]}}]}}}
      - {devices: [{driver: a.io, pool: a/b, device: a}, {}]}
      - {allocation: {devices: {results: [{request: gpu/big, driver: a.io, pool: a/b, device: a}], config: [{source: FromClaim, requests: [gpu], opaque: {driver: a.io, parameters: {}}}]}}}
      - {devices: [{driver: a.io, pool: a/b, device: a, data: {a: a*10240}}, {driver: a.io, pool: a/b, device: a, conditions: [{type: A}, {type: A}, {type: B}, {type: C}, {type: D}, {type: E}, {type: F}, {type: G}, {}]}]}
      - {devices: [{driver: a.io, pool: a/b, device: a, networkData: {interfaceName: a*257, hardwareAddress: a*129, ips: [10.0.0.1, 010.0.0.1/8, "FD00::1/64", 10.0.0.1/8, 10.0.0.1/8]}}]}
      - {devices: [{driver: a.io, pool: a/b, device: a, networkData: {ips: [a, b, c, d, e, f, g, h, i, j, k, l, m, o, p, q, r]}}]}
      - {devices: [{driver: a.io, pool: a/b, device: a, data: {a: b}, networkData: {ips: [10.0.0.1/8, "fd00::1/64"]}}]}
      - {reservedFor: [{resource: pods, name: a, uid: a}, {resource: pods, name: b, uid: b}]}
      - delete
      - {reservedFor: [{resource: pods, name: c, uid: c}]}
      - {reservedFor: [{resource: pods, name: b, uid: b}]}
      - {reservedFor: null, allocation: null}
