# The cases of AdmissionDifferentialIT for webhooks. Each lists webhooks in order, which select the ConfigMaps
# with the label `case: NAME`. `path` chooses the behaviour of TestWebhookServer.
allows: {validating: [{path: allow}]}
warns-and-denies: {validating: [{path: warn}, {path: deny}]}
denies-silently: {validating: [{path: deny-silently}]}
old-review: {validating: [{path: deny, admissionReviewVersions: [v1beta1]}]}
garbage: {validating: [{path: garbage}]}
garbage-ignored: {validating: [{path: garbage, failurePolicy: Ignore}]}
wrong-uid: {validating: [{path: wrong-uid}]}
server-error: {mutating: [{path: server-error}]}
hangs: {mutating: [{path: hang, timeoutSeconds: 1}]}
untrusted: {validating: [{path: allow, clientConfig: {caBundle: null}}]}
validator-patches: {validating: [{path: append-x}]}
in-order: {mutating: [{path: append-x}, {path: append-y}]}
reinvoked: {mutating: [{path: append-x, reinvocationPolicy: IfNeeded}, {path: append-y, reinvocationPolicy: IfNeeded}, {path: allow}]}
not-reinvoked: {mutating: [{path: append-x, reinvocationPolicy: IfNeeded}, {path: allow}]}
bad-patch: {mutating: [{path: bad-patch, failurePolicy: Ignore}]}
unknown-field: {mutating: [{path: unknown-field}]}
skipped: {validating: [{path: deny, matchConditions: [{name: a, expression: "object.data.a == '2'"}]}]}
condition-error: {validating: [{path: allow, matchConditions: [{name: a, expression: "object.z == '2'"}]}]}
described: {mutating: [{path: describe}]}
adds-field: {mutating: [{path: add-b}]}
