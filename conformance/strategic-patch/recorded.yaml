# The inputs are written by hand. scripts/record-conformance writes the sources and the expected values.
- source: recorded from kubectl v1.34.3
  recorder: patch
  original: {apiVersion: v1, kind: Pod, metadata: {name: p, labels: {a: x, b: z}, finalizers: [one, two]}}
  cases:
  - {name: merges a map, twoWayPatch: {metadata: {labels: {a: null, c: w}}}, modified: {apiVersion: v1, kind: Pod, metadata: {finalizers: [one, two], labels: {b: z, c: w}, name: p}}}
  - {name: replaces a map, twoWayPatch: {metadata: {labels: {$patch: replace, c: w}}}, modified: {apiVersion: v1, kind: Pod, metadata: {finalizers: [one, two], labels: {c: w}, name: p}}}
  - {name: empties a map, twoWayPatch: {metadata: {labels: {$patch: delete}}}, modified: {apiVersion: v1, kind: Pod, metadata: {finalizers: [one, two], labels: {}, name: p}}}
  - {name: rejects an unknown directive, twoWayPatch: {metadata: {labels: {$patch: shuffle}}}, error: 'error: unknown patch type: shuffle in map: map[$patch:shuffle]'}
  - {name: merges scalars, twoWayPatch: {metadata: {finalizers: [three, one]}}, modified: {apiVersion: v1, kind: Pod, metadata: {finalizers: [three, one, two], labels: {a: x, b: z}, name: p}}}
  - {name: deletes a scalar, twoWayPatch: {metadata: {$deleteFromPrimitiveList/finalizers: [one]}}, modified: {apiVersion: v1, kind: Pod, metadata: {finalizers: [two], labels: {a: x, b: z}, name: p}}}
  - {name: orders scalars, twoWayPatch: {metadata: {$setElementOrder/finalizers: [two, one]}}, modified: {apiVersion: v1, kind: Pod, metadata: {finalizers: [two, one], labels: {a: x, b: z}, name: p}}}
- source: recorded from kubectl v1.34.3
  recorder: patch
  original: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: a, args: [x], ports: [{containerPort: 80}]}, {name: b}]}}
  cases:
  - {name: merges by key, twoWayPatch: {spec: {containers: [{name: b, image: i}]}}, modified: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{args: [x], name: a, ports: [{containerPort: 80}]}, {image: i, name: b}]}}}
  - {name: adds an item, twoWayPatch: {spec: {containers: [{name: c}]}}, modified: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c}, {args: [x], name: a, ports: [{containerPort: 80}]}, {name: b}]}}}
  - {name: deletes an item, twoWayPatch: {spec: {containers: [{name: a, $patch: delete}]}}, modified: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: b}]}}}
  - {name: replaces a keyed list, twoWayPatch: {spec: {containers: [{name: c}, {$patch: replace}]}}, modified: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c}]}}}
  - {name: replaces an atomic list, twoWayPatch: {spec: {containers: [{name: a, args: [z]}]}}, modified: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{args: [z], name: a, ports: [{containerPort: 80}]}, {name: b}]}}}
  - {name: merges by a numeric key, twoWayPatch: {spec: {containers: [{name: a, ports: [{containerPort: 80, name: http}, {containerPort: 81}]}]}}, modified: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{args: [x], name: a, ports: [{containerPort: 80, name: http}, {containerPort: 81}]}, {name: b}]}}}
  - {name: orders items, twoWayPatch: {spec: {$setElementOrder/containers: [{name: b}, {name: c}, {name: a}], containers: [{name: c}]}}, modified: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: b}, {name: c}, {args: [x], name: a, ports: [{containerPort: 80}]}]}}}
  - {name: rejects an order without a patched item, twoWayPatch: {spec: {$setElementOrder/containers: [{name: b}], containers: [{name: c}]}}, error: "error: The order in patch list:\n[map[name:c]]\n doesn't match $setElementOrder list:\n[map[name:b]]"}
  - {name: rejects an item without its key, twoWayPatch: {spec: {containers: [{image: i}]}}, error: 'error: map: map[image:i] does not contain declared merge key: name'}
- source: recorded from kubectl v1.34.3
  recorder: patch
  original: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {volumes: [{name: v, emptyDir: {}}]}}
  cases:
  - {name: retains keys, twoWayPatch: {spec: {volumes: [{$retainKeys: [name, secret], name: v, secret: {secretName: s}}]}}, modified: {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {volumes: [{name: v, secret: {secretName: s}}]}}}
  - {name: rejects a key that is not retained, twoWayPatch: {spec: {volumes: [{$retainKeys: [name], name: v, secret: {secretName: s}}]}}, error: 'error: invalid patch format of retainKeys'}
