# Configurations that kube-apiserver refuses, by kind. AdmissionDifferentialIT compares the causes.
ValidatingAdmissionPolicy:
  - spec: {}
  - spec:
      failurePolicy: x
      paramKind: {}
      matchConstraints:
        matchPolicy: z
        objectSelector: {matchExpressions: [{key: a, operator: In}]}
        excludeResourceRules:
          - {}
          - {apiGroups: ["*", a], apiVersions: [""], resources: ["*/*", pods, ""], operations: [GET, "*"], scope: z, resourceNames: [a, a, b/c]}
          - {apiGroups: [""], apiVersions: [v1], resources: ["*", pods, pods/*, pods/log], operations: [CREATE]}
      matchConditions: [{name: a b, expression: "true"}, {name: a b, expression: ""}]
      variables: [{name: a-b, expression: "1"}]
      auditAnnotations: [{key: a/b, valueExpression: "'a'"}, {key: c, valueExpression: "'a'"}, {key: c, valueExpression: ""}]
      validations: [{expression: "true", message: "a\nb", reason: r}, {expression: " "}, {expression: "true", message: " "}]
  - spec:
      matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]}
      matchConditions: [{name: a, expression: "1"}, {name: b, expression: variables.v}]
      variables: [{name: u, expression: variables.v}, {name: v, expression: "true"}]
      auditAnnotations: [{key: a, valueExpression: "1"}]
      validations:
        - {expression: object.x, messageExpression: "1"}
        - {expression: request.typo == 1, messageExpression: "authorizer.path('/').check('get').reason()"}
        - {expression: "params.x == 1"}
        - {expression: "1 +"}
  - spec:
      matchConstraints: {objectSelector: {matchExpressions: [{key: a, operator: x}]}}
      validations: [{expression: "1 +", reason: r}]
ValidatingAdmissionPolicyBinding:
  - spec: {paramRef: {}}
  - spec: {policyName: A, validationActions: [Deny, Warn, x], paramRef: {name: a, selector: {}, parameterNotFoundAction: x}}
MutatingWebhookConfiguration:
  - webhooks:
      - {name: a.b.d}
      - {name: a.b, sideEffects: Some, timeoutSeconds: 31, reinvocationPolicy: x, admissionReviewVersions: [v9, v9], clientConfig: {url: "http://u@h/?a#b"}}
      - {name: a.b.c, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {port: 0, path: a}}}
ValidatingWebhookConfiguration:
  - webhooks: [{name: a.b.c, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {url: "https://a"}, matchConditions: [{name: a, expression: "1"}]}]
