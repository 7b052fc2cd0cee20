package dev.portolan.model.access;

import com.fasterxml.jackson.annotation.JsonProperty;

import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;

import java.util.List;
import java.util.stream.Stream;

/**
 * One rule of a Role or ClusterRole (Kubernetes' {@code PolicyRule}). It allows every combination of the entries in its lists, and {@code *} is a wildcard.
 * @param resources plural names; {@code pods/log} is a subresource, and {@code *}{@code /scale} is that subresource of every resource
 * @param resourceNames the objects to which the rule is restricted; empty for all
 * @param nonResourceUrls URL paths; a trailing {@code *} matches any suffix
 */
public record Rule(
        List<String> verbs,
        List<String> apiGroups,
        List<String> resources,
        List<String> resourceNames,
        @JsonProperty("nonResourceURLs") List<String> nonResourceUrls) {
    public static final Rule EVERYTHING =
            new Rule(List.of("*"), List.of("*"), List.of("*"), List.of(), List.of("*"));

    private static final String ALL = "*";

    public Rule {
        verbs = Json.listOrEmpty(verbs);
        apiGroups = Json.listOrEmpty(apiGroups);
        resources = Json.listOrEmpty(resources);
        resourceNames = Json.listOrEmpty(resourceNames);
        nonResourceUrls = Json.listOrEmpty(nonResourceUrls);
    }

    public boolean allows(Attempt attempt) {
        return holds(verbs, attempt.verb())
                && switch (attempt) {
                    case Attempt.OnResource object ->
                            holds(apiGroups, object.group())
                                    && holdsResource(object.resource())
                                    && (resourceNames.isEmpty()
                                            || (!object.name().isEmpty()
                                                    && resourceNames.contains(object.name())));
                    case Attempt.OnPath(String verb, String path) ->
                            nonResourceUrls.stream().anyMatch(known -> matches(known, path));
                };
    }

    /**
 * Expands the rule into one request for each combination that it allows.
 */
    public Stream<Attempt> attempts(Namespace namespace) {
        List<String> names = resourceNames.isEmpty() ? List.of("") : resourceNames;
        return verbs.stream()
                .flatMap(verb ->
                        Stream.concat(
                                nonResourceUrls.stream()
                                        .map(path -> new Attempt.OnPath(verb, path)),
                                apiGroups.stream()
                                        .flatMap(group ->
                                                resources.stream()
                                                        .flatMap(resource ->
                                                                names.stream()
                                                                        .map(name ->
                                                                                new Attempt
                                                                                        .OnResource(
                                                                                        verb, group,
                                                                                        resource,
                                                                                        namespace,
                                                                                        name))))));
    }

    /**
 * Returns true if the rule allows the request on at least one object, whatever its name.
 */
    boolean allowsSomeName(Attempt.OnResource attempt) {
        return allows(resourceNames.isEmpty() ? attempt : attempt.named(resourceNames.getFirst()));
    }

    private boolean holdsResource(String resource) {
        int slash = resource.indexOf('/');
        return holds(resources, resource)
                || (slash > 0 && resources.contains(ALL + resource.substring(slash)));
    }

    private static boolean holds(List<String> allowed, String value) {
        return allowed.contains(ALL) || allowed.contains(value);
    }

    private static boolean matches(String known, String path) {
        return known.endsWith(ALL)
                ? path.startsWith(known.substring(0, known.length() - 1))
                : path.equals(known);
    }
}
