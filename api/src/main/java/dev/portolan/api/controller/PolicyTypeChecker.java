package dev.portolan.api.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;

import dev.portolan.api.admission.match.AdmissionExpression;
import dev.portolan.api.admission.policy.AdmissionPolicy;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.interpreters.cel.ValueType;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Writes {@code status.typeChecking} for each generation of a ValidatingAdmissionPolicy: the errors
 * of its validations against the schemas of the kinds that its rules name without a wildcard.
 */
record PolicyTypeChecker(ResourceStore store, Supplier<KindRegistry> kinds)
        implements Reconciler<ResourceKey> {
    /** Kubernetes' limit. */
    private static final int MAX_KINDS = 10;

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.ADMISSION_POLICIES);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        enqueue.accept(event.object().key());
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        return ReconcileResult.write(
                store.getLocal(key).stream()
                        .filter(policy ->
                                policy.content().at("metadata", "generation").asLong()
                                        != policy.content()
                                                .at("status", "observedGeneration")
                                                .asLong())
                        .map(policy ->
                                Write.edit(
                                        policy,
                                        root ->
                                                report(
                                                        policy.content(),
                                                        root.withObject("/status"))))
                        .toList());
    }

    private void report(Document policy, ObjectNode status) {
        status.set("observedGeneration", policy.at("metadata", "generation"));
        ObjectNode result = status.putObject("typeChecking");
        warnings(policy)
                .forEach((field, warning) ->
                        result.withArrayProperty("expressionWarnings")
                                .addObject()
                                .put("fieldRef", field)
                                .put("warning", warning));
    }

    private Map<String, String> warnings(Document policy) {
        KindRegistry served = kinds.get();
        ValueType params =
                AdmissionPolicy.ParamKind.of(policy)
                        .flatMap(kind -> served.byKind(kind.apiVersion(), kind.kind()))
                        .map(kind -> typeOf(kind.schema(), new HashMap<>()))
                        .orElse(ValueType.DYN);
        List<JsonNode> rules = policy.items("spec", "matchConstraints", "resourceRules");
        Map<String, String> warnings = new LinkedHashMap<>();
        for (ServedKind kind :
                served.kinds().stream()
                        .filter(named -> rules.stream().anyMatch(rule -> names(rule, named)))
                        .limit(MAX_KINDS)
                        .toList()) {
            String subject = kind.group() + "/" + kind.version() + ", Kind=" + kind.kind() + ": ";
            List<AdmissionPolicy.Validation> validations =
                    AdmissionPolicy.compile(policy, typeOf(kind.schema(), new HashMap<>()), params)
                            .validations();
            for (int i = 0; i < validations.size(); i++) {
                String path = "spec.validations[" + i + "].";
                validations
                        .get(i)
                        .expression()
                        .problem()
                        .ifPresent(problem ->
                                warnings.merge(
                                        path + "expression",
                                        subject + problem + "\n",
                                        String::concat));
                validations
                        .get(i)
                        .messageExpression()
                        .flatMap(AdmissionExpression::problem)
                        .ifPresent(problem ->
                                warnings.merge(
                                        path + "messageExpression",
                                        subject + problem + "\n",
                                        String::concat));
            }
        }
        return warnings;
    }

    private static boolean names(JsonNode rule, ServedKind kind) {
        return ObjectFields.strings(rule.path("apiGroups")).contains(kind.group())
                && ObjectFields.strings(rule.path("apiVersions")).contains(kind.version())
                && ObjectFields.strings(rule.path("resources")).contains(kind.plural());
    }

    /** Translates a schema. Within itself, a recursive definition has any type. */
    private static ValueType typeOf(Schema schema, Map<String, ValueType> definitions) {
        return switch (schema) {
            case Schema.Ref ref -> {
                if (definitions.putIfAbsent(ref.name(), ValueType.DYN) == null) {
                    definitions.put(ref.name(), typeOf(ref.resolved(), definitions));
                }
                yield definitions.getOrDefault(ref.name(), ValueType.DYN);
            }
            case Schema.Any _ -> ValueType.DYN;
            case Schema.ArraySchema list ->
                    new ValueType.ListOf(typeOf(list.items(), definitions), true);
            case Schema.ObjectSchema map
                    when map.fields().isEmpty() && map.additionalProperties().isPresent() ->
                    new ValueType.MapOf(typeOf(map.additionalProperties().get(), definitions));
            case Schema.ObjectSchema object ->
                    new ValueType.ObjectOf(
                            Maps.transformValues(
                                    object.fields(), field -> typeOf(field.schema(), definitions)));
            case Schema.Scalar scalar ->
                    switch (scalar.type()) {
                        case BOOLEAN -> ValueType.Scalar.BOOL;
                        case INTEGER -> ValueType.Scalar.INT;
                        case NUMBER -> ValueType.Scalar.DOUBLE;
                        case STRING -> ValueType.ofString(scalar.format());
                        case INT_OR_STRING, QUANTITY -> ValueType.DYN;
                    };
        };
    }
}
