# The validation of admission policies and webhook configurations. RuleSyntax describes the format.
# ExpressionCheck compiles their expressions.

# Matching
v1.MatchResources:
  matchPolicy: enum(Equivalent,Exact)
v1.NamedRuleWithOperations: {$: resourceRule, resourceNames: unique each:pathSegment}
v1.RuleWithOperations: {$: resourceRule}
v1.MatchCondition: {name: required qualifiedName, expression: expression}

# Policies
v1.ValidatingAdmissionPolicySpec:
  $: validatesOrAudits
  failurePolicy: enum(Fail,Ignore)
  matchConstraints: present
  matchConstraints.resourceRules: if(matchConstraints):required
  matchConditions: atMost(64) unique(name)
  auditAnnotations: atMost(20) unique(key)
v1.ParamKind: {apiVersion: required, kind: required}
v1.Variable: {name: required celIdentifier, expression: expression}
v1.Validation:
  expression: expression
  message: singleLine
  reason: enum(Forbidden,Invalid,RequestEntityTooLarge)
v1.AuditAnnotation: {key: required labelValue, valueExpression: expression}
v1.ValidatingAdmissionPolicyBindingSpec:
  policyName: required subdomain
  validationActions: required unique each:enum(Audit,Deny,Warn) deniesOrWarns
v1.ParamRef:
  $: nameOrSelector
  name: pathSegment
  namespace: dnsLabel
  parameterNotFoundAction: required enum(Deny,Allow)

# Webhooks
v1.ValidatingWebhookConfiguration: {webhooks: unique(name)}
v1.MutatingWebhookConfiguration: {webhooks: unique(name)}
v1.ValidatingWebhook:
  name: required subdomain threeSegments
  failurePolicy: enum(Fail,Ignore)
  matchPolicy: enum(Equivalent,Exact)
  sideEffects: required enum(None,NoneOnDryRun)
  timeoutSeconds: range(1,30)
  admissionReviewVersions: required distinct knownReviewVersion
  matchConditions: atMost(64) unique(name)
  clientConfig: present urlOrService
  clientConfig.url: webhookUrl
v1.MutatingWebhook:
  name: required subdomain threeSegments
  failurePolicy: enum(Fail,Ignore)
  matchPolicy: enum(Equivalent,Exact)
  sideEffects: required enum(None,NoneOnDryRun)
  timeoutSeconds: range(1,30)
  admissionReviewVersions: required distinct knownReviewVersion
  matchConditions: atMost(64) unique(name)
  clientConfig: present urlOrService
  clientConfig.url: webhookUrl
  reinvocationPolicy: enum(IfNeeded,Never)
admissionregistration.v1.ServiceReference: {port: port, path: absolutePath}
