package dev.portolan.api.schema.structural;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.interpreters.cel.CelBudget;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.interpreters.cel.CelProgram;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The evaluation of the CEL rules of one request, under one budget. If an update leaves a value
 * unchanged, a failed rule for it is only a warning, unless the rule uses {@code oldSelf}.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/#validation-rules">Validation
 *     rules</a>
 */
final class RuleEvaluator {
    private static final int MAX_MESSAGE_LENGTH = 5 * 1024;

    /** The cost of starting a rule, which is high compared with a step of one. */
    private static final int UNITS_PER_RULE = 10;

    private final FieldErrors errors;
    private final FieldErrors ratcheted = new FieldErrors();
    private final CelBudget budget = new CelBudget(CelBudget.REQUEST_UNITS);
    private boolean stopped;

    RuleEvaluator(FieldErrors errors) {
        this.errors = errors;
    }

    List<String> warnings() {
        return ratcheted.causes().stream()
                .map(cause -> cause.field() + ": " + cause.message())
                .toList();
    }

    /**
     * @param old the earlier value; a missing node if there is none
     */
    void check(StructuralSchema schema, JsonNode value, JsonNode old, ValuePath path) {
        check(schema, value, old, false, path);
    }

    private void check(
            StructuralSchema schema,
            JsonNode value,
            JsonNode old,
            boolean parentUnchanged,
            ValuePath path) {
        if (stopped || value.isNull() || !schema.hasRulesBelow()) {
            return;
        }
        boolean unchanged = parentUnchanged || value.equals(old);
        for (ValidationRule rule : schema.rules()) {
            if (!stopped) {
                evaluate(rule, new Subject(schema, value, old, path), unchanged);
            }
        }
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
            String name = entry.getKey();
            StructuralSchema field = schema.field(name);
            if (field != null) {
                check(
                        field,
                        entry.getValue(),
                        old.path(name),
                        unchanged,
                        schema.pathOf(name, path));
            }
        }
        StructuralSchema items = schema.items();
        if (items != null && value.isArray()) {
            Function<JsonNode, JsonNode> earlier = schema.earlierItems(old);
            for (int i = 0; i < value.size(); i++) {
                check(items, value.get(i), earlier.apply(value.get(i)), unchanged, path.index(i));
            }
        }
    }

    private record Subject(StructuralSchema schema, JsonNode value, JsonNode old, ValuePath path) {
        boolean hasOld() {
            return !old.isMissingNode() && !old.isNull();
        }

        Map<String, ?> variables(ValidationRule rule) {
            return Map.of(
                    ValidationRule.SELF,
                    value,
                    ValidationRule.OLD_SELF,
                    rule.hasOptionalOldSelf() ? Optional.of(old).filter(_ -> hasOld()) : old);
        }
    }

    private void evaluate(ValidationRule rule, Subject subject, boolean unchanged) {
        JsonNode type = TextNode.valueOf(subject.schema().type());
        try {
            budget.charge(UNITS_PER_RULE);
            if (rule.isTransition() && !subject.hasOld() && !rule.hasOptionalOldSelf()) {
                return;
            }
            CelProgram program =
                    rule.program().orElseThrow(() -> new CelException(rule.problem().orElse("")));
            if (!program.evaluateBoolean(subject.variables(rule), budget)) {
                report(rule, subject, unchanged && !rule.isTransition() ? ratcheted : errors);
            }
        } catch (CelException.BudgetExceeded e) {
            stopped = true;
            errors.invalid(
                    subject.path(),
                    type,
                    budget.isExhausted()
                            ? "validation failed due to running out of cost budget, no further"
                                    + " validation rules will be run"
                            : "'%s': no further validation rules will be run due to call cost exceeds limit for rule: %s"
                                    .formatted(e.getMessage(), rule.label()));
        } catch (CelException e) {
            errors.invalid(
                    subject.path(),
                    type,
                    () -> e.getMessage() + " evaluating rule: " + rule.label());
        }
    }

    private void report(ValidationRule rule, Subject subject, FieldErrors target) {
        if (target.size() >= FieldErrors.MAX_ERRORS) {
            return;
        }
        String message =
                computedMessage(rule, subject)
                        .orElse((rule.json().has("message") ? "" : "failed rule: ") + rule.label());
        ValuePath path =
                SchemaPath.resolve(
                                rule.json().path("fieldPath").asText(),
                                subject.schema(),
                                subject.path())
                        .map(SchemaPath::path)
                        .orElse(subject.path());
        String value = ": \"" + subject.schema().type() + "\"";
        switch (rule.json().path("reason").asText()) {
            case "FieldValueForbidden" -> target.forbidden(path, message);
            case "FieldValueRequired" -> target.required(path, message);
            case "FieldValueDuplicate" ->
                    target.add("FieldValueDuplicate", path, () -> "Duplicate value" + value);
            default ->
                    target.add(
                            "FieldValueInvalid",
                            path,
                            () -> "Invalid value" + value + ": " + message);
        }
    }

    /** As in Kubernetes, the fixed message stands in for one that fails or is unusable. */
    private Optional<String> computedMessage(ValidationRule rule, Subject subject) {
        try {
            return rule.messageProgram()
                    .map(program -> program.evaluateString(subject.variables(rule), budget).strip())
                    .filter(text ->
                            !text.isEmpty()
                                    && text.length() <= MAX_MESSAGE_LENGTH
                                    && !text.contains("\n"));
        } catch (CelException e) {
            if (e instanceof CelException.BudgetExceeded) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
