package dev.portolan.api.admission.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.base.Suppliers;

import dev.portolan.api.admission.match.AdmissionContext;
import dev.portolan.api.admission.match.AdmissionObserver;
import dev.portolan.api.admission.match.AdmissionRequest;
import dev.portolan.api.admission.match.MatchedRequest;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.interpreters.cel.CelBudget;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The enforcement of all policies on one request: it turns their findings into warnings, audit
 * annotations and at most one denial.
 */
public final class PolicyEnforcement {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyEnforcement.class);
    private static final String FAILURE_ANNOTATION =
            "validation.policy.admission.k8s.io/validation_failure";
    private static final Map<String, Integer> CODES =
            Map.of("Unauthorized", 401, "Forbidden", 403, "RequestEntityTooLarge", 413);
    private static final int INVALID = 422;

    /** Keeps the audit annotation within the length that the log stores, and so valid JSON. */
    private static final int MAX_AUDITED_MESSAGE_CHARACTERS = 300;

    /** The cost of reading a parameter object. A tenant may have any number of them. */
    private static final long PARAM_UNITS = 10_000;

    private final AdmissionRequest request;
    private final AdmissionContext context;
    private final AdmissionObserver observer;
    private final Map<String, Set<String>> annotations = new LinkedHashMap<>();
    private Optional<FailureStatus> denial = Optional.empty();

    public PolicyEnforcement(
            AdmissionRequest request, AdmissionContext context, AdmissionObserver observer) {
        this.request = request;
        this.context = context;
        this.observer = observer;
    }

    /**
     * Runs every binding that selects the request.
     *
     * @throws ApiException the first denial
     */
    public void enforce(List<AdmissionPolicy> policies, List<PolicyBinding> bindings) {
        for (AdmissionPolicy policy : policies) {
            Optional<MatchedRequest> matched = policy.matcher().match(request, context);
            if (matched.isEmpty()) {
                continue;
            }
            for (PolicyBinding binding : bindings) {
                if (binding.policyName().equals(policy.name())
                        && binding.matcher().match(request, context).isPresent()) {
                    observer.policyEvaluated(
                            policy.name(), new BindingRun(policy, binding).run(matched.get()));
                }
            }
        }
        annotations.forEach((key, values) -> AuditAnnotations.add(key, String.join(", ", values)));
        if (denial.isPresent()) {
            throw new ApiException(denial.get());
        }
    }

    /** One binding's run, whose parameter objects share one budget. */
    private final class BindingRun {
        private final AdmissionPolicy policy;
        private final PolicyBinding binding;
        private final CelBudget budget = new CelBudget(CelBudget.REQUEST_UNITS);
        private AdmissionObserver.Outcome outcome = AdmissionObserver.Outcome.ALLOWED;

        BindingRun(AdmissionPolicy policy, PolicyBinding binding) {
            this.policy = policy;
            this.binding = binding;
        }

        AdmissionObserver.Outcome run(MatchedRequest matched) {
            switch (PolicyParams.find(policy, binding, request.key().namespace(), context)) {
                case PolicyParams.Misconfigured problem -> {
                    if (countsAsViolation(problem.message())) {
                        deny(
                                problem.isBindingAtFault() ? subject() : "'" + policy.name() + "'",
                                problem.message(),
                                "Invalid");
                    }
                }
                case PolicyParams.Found found -> evaluate(matched.variables(), found.objects());
            }
            return outcome;
        }

        private void evaluate(Map<String, Object> inputs, List<Supplier<JsonNode>> params) {
            for (Supplier<JsonNode> param : params) {
                try {
                    budget.charge(PARAM_UNITS);
                } catch (CelException.BudgetExceeded _) {
                    act(
                            PolicyEvaluation.Violation.error(
                                    0,
                                    "validation failed due to running out of cost budget, no"
                                            + " further validation rules will be run"));
                    return;
                }
                inputs.put("params", Suppliers.memoize(param::get));
                PolicyEvaluation.Findings findings =
                        new PolicyEvaluation(policy, inputs, budget).run();
                findings.violations().forEach(this::act);
                findings.annotations()
                        .forEach((key, value) ->
                                annotations
                                        .computeIfAbsent(
                                                policy.name() + "/" + key,
                                                _ -> new LinkedHashSet<>())
                                        .add(value));
                for (String error : findings.annotationErrors()) {
                    if (countsAsViolation(error)) {
                        deny(subject(), error, "Invalid");
                    }
                }
            }
        }

        private void act(PolicyEvaluation.Violation violation) {
            if (violation.isError() && !countsAsViolation(violation.message())) {
                return;
            }
            if (binding.actions().contains("Deny")) {
                deny(subject(), violation.message(), violation.reason());
            }
            if (binding.actions().contains("Warn")) {
                ResponseWarnings.add(
                        "Validation failed for ValidatingAdmissionPolicy "
                                + subject()
                                + ": "
                                + violation.message());
            }
            if (binding.actions().contains("Audit")) {
                audit(violation);
            }
            if (!violation.isError()) {
                outcome =
                        binding.actions().contains("Deny")
                                ? AdmissionObserver.Outcome.DENIED
                                : AdmissionObserver.Outcome.REPORTED;
            }
        }

        /** Records an error, and returns true unless the failure policy ignores it. */
        private boolean countsAsViolation(String error) {
            LOG.debug(
                    "event=admission-policy-failed policy={} binding={} reason=\"{}\"",
                    policy.name(),
                    binding.name(),
                    error);
            if (outcome == AdmissionObserver.Outcome.ALLOWED) {
                outcome =
                        policy.failsClosed()
                                ? AdmissionObserver.Outcome.FAILED
                                : AdmissionObserver.Outcome.IGNORED;
            }
            return policy.failsClosed();
        }

        private void audit(PolicyEvaluation.Violation violation) {
            ArrayNode failures = JsonNodeFactory.instance.arrayNode();
            failures.addObject()
                    .put(
                            "message",
                            MessageText.abbreviate(
                                    violation.message(), MAX_AUDITED_MESSAGE_CHARACTERS))
                    .put("policy", policy.name())
                    .put("binding", binding.name())
                    .put("expressionIndex", violation.index())
                    .set("validationActions", Json.array(binding.actions()));
            AuditAnnotations.add(FAILURE_ANNOTATION, failures.toString());
        }

        private String subject() {
            return "'" + policy.name() + "' with binding '" + binding.name() + "'";
        }
    }

    private void deny(String subject, String detail, String reason) {
        if (denial.isEmpty()) {
            String message = "ValidatingAdmissionPolicy " + subject + " denied request: " + detail;
            FailureStatus forbidden = ApiErrors.forbidden(request.key(), message).status();
            denial =
                    Optional.of(
                            new FailureStatus(
                                            CODES.getOrDefault(reason, INVALID),
                                            reason,
                                            forbidden.message())
                                    .withSubject(forbidden.subject())
                                    .withCauses(List.of(new StatusCause("", "", message))));
        }
    }
}
