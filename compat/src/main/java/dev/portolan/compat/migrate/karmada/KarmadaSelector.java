package dev.portolan.compat.migrate.karmada;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.compat.migrate.SourceField;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;

/**
 * One of Karmada's resource selectors, with the namespace in which it selects.
 *
 * @param namespace {@link Namespace#NONE} for all
 */
record KarmadaSelector(Namespace namespace, ResourceSelector selector) {
    /** The built-in kinds that run pods. */
    static final List<KarmadaSelector> WORKLOADS =
            List.of(
                    ofKind("apps/v1", "Deployment"),
                    ofKind("apps/v1", "StatefulSet"),
                    ofKind("apps/v1", "DaemonSet"),
                    ofKind("apps/v1", "ReplicaSet"),
                    ofKind("batch/v1", "Job"),
                    ofKind("batch/v1", "CronJob"),
                    ofKind("v1", "Pod"));

    /** Karmada's implicit priorities, the lowest first. */
    enum Specificity {
        KIND,
        LABELS,
        NAME
    }

    /** Reads a policy's {@code resourceSelectors}. An invalid entry is reported and left out. */
    static List<KarmadaSelector> allOf(SourceField policy) {
        Namespace scope = KarmadaInput.scopeOf(policy);
        return policy.get("spec", "resourceSelectors").items().stream()
                .flatMap(field -> read(field, scope).stream())
                .toList();
    }

    private static Optional<KarmadaSelector> read(SourceField field, Namespace scope) {
        Namespace namespace = Namespace.of(field.get("namespace").text());
        if (!scope.isNone() && !namespace.isNone() && !namespace.equals(scope)) {
            field.lost("selects nothing, because the policy is in the namespace " + scope);
            return Optional.empty();
        }
        ObjectNode json =
                field.copyTo(Json.mapper().createObjectNode(), "apiVersion", "kind", "name");
        if (ResourceType.groupOf(json.path("apiVersion").asText()).equals(ResourceType.MCS_GROUP)) {
            field.unneeded(
                    "is left out, because a ServiceExport applies to all members without a policy");
            return Optional.empty();
        }
        SourceField labels = field.get("labelSelector");
        if (json.has("name")) {
            labels.unneeded("is left out, because Karmada ignores it beside a name");
        } else if (labels.isMap()) {
            json.set("labelSelector", ClusterSelectors.labelSelector(labels));
        }
        try {
            return Optional.of(
                    new KarmadaSelector(
                            scope.isNone() ? namespace : scope,
                            Json.read(json, ResourceSelector.class)));
        } catch (DocumentException e) {
            field.lost("is invalid: " + e.getMessage());
            return Optional.empty();
        }
    }

    static KarmadaSelector ofKind(String apiVersion, String kind) {
        return new KarmadaSelector(
                Namespace.NONE,
                new ResourceSelector(apiVersion, kind, Optional.empty(), Optional.empty()));
    }

    String apiVersion() {
        return selector.apiVersion();
    }

    String kind() {
        return selector.kind();
    }

    Specificity specificity() {
        if (selector.name().isPresent()) {
            return Specificity.NAME;
        }
        return selector.labelSelector().isPresent() ? Specificity.LABELS : Specificity.KIND;
    }

    boolean matches(Document object) {
        return (namespace.isNone() || namespace.equals(KarmadaInput.namespaceOf(object)))
                && selector.matches(object);
    }

    /** Returns false if no object can match both selectors, whatever its labels. */
    boolean mayOverlap(KarmadaSelector other) {
        Optional<String> name = selector.name();
        return kind().equals(other.kind())
                && ResourceType.groupOf(apiVersion())
                        .equals(ResourceType.groupOf(other.apiVersion()))
                && (namespace.isNone()
                        || other.namespace.isNone()
                        || namespace.equals(other.namespace))
                && (name.isEmpty()
                        || other.selector.name().isEmpty()
                        || name.equals(other.selector.name()));
    }

    /** Returns Portolan's {@code resourceSelectors}, without their namespaces. */
    static JsonNode toJson(List<KarmadaSelector> selectors) {
        return Json.array(selectors.stream().map(KarmadaSelector::selector).distinct().toList());
    }
}
