package dev.portolan.api.admission.match;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSelector;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The rules and selectors by which a policy, a binding or a webhook selects requests. Immutable.
 */
public final class RequestMatcher {
    private static final List<String> ANY = List.of("*");
    private static final ResourceRule EVERY_REQUEST =
            new ResourceRule(ANY, ANY, ANY, List.of("*/*"), List.of(), "*");

    private final List<ResourceRule> included;
    private final List<ResourceRule> excluded;
    private final boolean matchesEquivalent;
    private final LabelSelector namespaceSelector;
    private final LabelSelector objectSelector;

    private RequestMatcher(JsonNode spec, List<ResourceRule> included) {
        this.included = included;
        this.excluded = ResourceRule.readAll(spec.path("excludeResourceRules"));
        this.matchesEquivalent = !spec.path("matchPolicy").asText().equals("Exact");
        this.namespaceSelector = selector(spec.path("namespaceSelector"));
        this.objectSelector = selector(spec.path("objectSelector"));
    }

    /**
     * Reads {@code matchConstraints} or {@code matchResources}. Without rules, they select
     * everything.
     */
    public static RequestMatcher ofMatchResources(JsonNode resources) {
        List<ResourceRule> rules = ResourceRule.readAll(resources.path("resourceRules"));
        return new RequestMatcher(resources, rules.isEmpty() ? List.of(EVERY_REQUEST) : rules);
    }

    /** Reads a webhook. Without rules, it selects nothing. */
    public static RequestMatcher ofWebhook(JsonNode webhook) {
        return new RequestMatcher(webhook, ResourceRule.readAll(webhook.path("rules")));
    }

    /** Reads a label selector. An absent one selects everything. */
    public static LabelSelector selector(JsonNode selector) {
        if (selector.isEmpty()) {
            return LabelSelector.EVERYTHING;
        }
        // A stored label can be null, which is served as an empty string.
        JsonNode served = selector.deepCopy();
        served.path("matchLabels")
                .properties()
                .forEach(label -> label.setValue(TextNode.valueOf(label.getValue().asText(""))));
        return Json.read(served, LabelSelector.class);
    }

    /** Returns the request in the version that the rules name, or empty if it is not selected. */
    public Optional<MatchedRequest> match(AdmissionRequest request, AdmissionContext context) {
        return matchingKind(included, request, context)
                .filter(_ -> matchingKind(excluded, request, context).isEmpty())
                .filter(_ -> matchesNamespace(request, context) && matchesObject(request))
                .map(kind -> new MatchedRequest(request, kind, context));
    }

    private Optional<ServedKind> matchingKind(
            List<ResourceRule> rules, AdmissionRequest request, AdmissionContext context) {
        Predicate<ServedKind> selected =
                kind -> rules.stream().anyMatch(rule -> rule.matches(request, kind));
        if (selected.test(request.kind())) {
            return Optional.of(request.kind());
        }
        return matchesEquivalent
                ? rules.stream()
                        .flatMap(rule -> rule.otherVersions(request.kind(), context.kinds()))
                        .filter(selected)
                        .findFirst()
                : Optional.empty();
    }

    private boolean matchesNamespace(AdmissionRequest request, AdmissionContext context) {
        if (namespaceSelector.equals(LabelSelector.EVERYTHING) || request.namespace().isNone()) {
            return true;
        }
        if (!request.isForNamespace()) {
            return namespaceSelector.matches(context.labelsOf(request.namespace()));
        }
        boolean writesLabels =
                request.subresource().isEmpty()
                        && request.operation() != AdmissionRequest.Operation.DELETE;
        return matches(
                namespaceSelector, (writesLabels ? request.object() : request.oldObject()).get());
    }

    private boolean matchesObject(AdmissionRequest request) {
        return objectSelector.equals(LabelSelector.EVERYTHING)
                || matches(objectSelector, request.object().get())
                || matches(objectSelector, request.oldObject().get());
    }

    private static boolean matches(LabelSelector selector, JsonNode object) {
        return object instanceof ObjectNode root
                && root.has("metadata")
                && selector.matches(Document.wrap(root).labels());
    }
}
