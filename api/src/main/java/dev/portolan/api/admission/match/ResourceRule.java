package dev.portolan.api.admission.match;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.stream.Stream;

/** One rule that selects requests by operation and resource. {@code *} matches every value. */
record ResourceRule(
        List<String> operations,
        List<String> apiGroups,
        List<String> apiVersions,
        List<String> resources,
        List<String> resourceNames,
        String scope) {

    static List<ResourceRule> readAll(JsonNode rules) {
        return rules.valueStream()
                .map(rule ->
                        new ResourceRule(
                                ObjectFields.strings(rule.path("operations")),
                                ObjectFields.strings(rule.path("apiGroups")),
                                ObjectFields.strings(rule.path("apiVersions")),
                                ObjectFields.strings(rule.path("resources")),
                                ObjectFields.strings(rule.path("resourceNames")),
                                rule.path("scope").asText("*")))
                .toList();
    }

    /** Returns true if the rule selects the request when it is made for {@code kind}. */
    boolean matches(AdmissionRequest request, ServedKind kind) {
        return names(operations, request.operation().name())
                && names(apiGroups, kind.group())
                && names(apiVersions, kind.version())
                && resources.stream()
                        .anyMatch(pattern ->
                                matchesResource(pattern, kind.plural(), request.subresource()))
                && (resourceNames.isEmpty() || resourceNames.contains(request.key().name()))
                && !scope.equals(kind.namespaced() ? "Cluster" : "Namespaced");
    }

    /** Returns the other served versions of a kind that the rule may name. */
    Stream<ServedKind> otherVersions(ServedKind kind, KindLookup kinds) {
        if (kind.type().equals(ResourceType.EVENTS) || kind.type().equals(ResourceType.EVENTS_V1)) {
            return Stream.of(ResourceType.EVENTS, ResourceType.EVENTS_V1)
                    .flatMap(type -> kinds.byType(type).stream());
        }
        return kind.group().isEmpty() || !names(apiGroups, kind.group())
                ? Stream.empty()
                : apiVersions.stream()
                        .filter(version -> !version.equals("*") && !version.equals(kind.version()))
                        .flatMap(version ->
                                kinds.byKind(kind.group() + "/" + version, kind.kind()).stream());
    }

    private static boolean matchesResource(String pattern, String plural, String subresource) {
        int slash = pattern.indexOf('/');
        return slash < 0
                ? subresource.isEmpty() && names(List.of(pattern), plural)
                : names(List.of(pattern.substring(0, slash)), plural)
                        && names(List.of(pattern.substring(slash + 1)), subresource);
    }

    private static boolean names(List<String> values, String value) {
        return values.contains("*") || values.contains(value);
    }
}
