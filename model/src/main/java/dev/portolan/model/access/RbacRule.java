package dev.portolan.model.access;

import com.fasterxml.jackson.annotation.JsonProperty;

import dev.portolan.model.resource.Namespace;

import java.util.List;
import java.util.stream.Stream;

/**
 * One rule of a Role or ClusterRole (Kubernetes' {@code PolicyRule}). It allows every combination
 * of the entries in its lists, and {@code *} is a wildcard.
 *
 * @param resources plural names; {@code pods/log} is a subresource, and {@code *}{@code /scale} is
 *     that subresource of every resource
 * @param resourceNames the objects to which the rule is restricted; empty for all
 * @param nonResourceUrls URL paths; a trailing {@code *} matches any suffix
 */
public record RbacRule(
        List<String> verbs,
        List<String> apiGroups,
        List<String> resources,
        List<String> resourceNames,
        @JsonProperty("nonResourceURLs") List<String> nonResourceUrls) {
    public static final RbacRule EVERYTHING =
            new RbacRule(List.of("*"), List.of("*"), List.of("*"), List.of(), List.of("*"));

    private static final String WILDCARD = "*";

    public RbacRule {
        verbs = List.copyOf(verbs);
        apiGroups = List.copyOf(apiGroups);
        resources = List.copyOf(resources);
        resourceNames = List.copyOf(resourceNames);
        nonResourceUrls = List.copyOf(nonResourceUrls);
    }

    public boolean allows(AccessRequest request) {
        return includes(verbs, request.verb())
                && switch (request) {
                    case AccessRequest.Resource target ->
                            includes(apiGroups, target.group())
                                    && includesResource(target.resource())
                                    && (resourceNames.isEmpty()
                                            || (!target.name().isEmpty()
                                                    && resourceNames.contains(target.name())));
                    case AccessRequest.NonResource(String verb, String path) ->
                            nonResourceUrls.stream()
                                    .anyMatch(pattern -> matchesPath(pattern, path));
                };
    }

    /** Expands the rule into one request for each combination that it allows. */
    public Stream<AccessRequest> allowedRequests(Namespace namespace) {
        return verbs.stream()
                .flatMap(verb ->
                        Stream.concat(
                                nonResourceUrls.stream()
                                        .map(path -> new AccessRequest.NonResource(verb, path)),
                                apiGroups.stream()
                                        .flatMap(group -> requestsIn(group, verb, namespace))));
    }

    private Stream<AccessRequest> requestsIn(String group, String verb, Namespace namespace) {
        List<String> names = resourceNames.isEmpty() ? List.of("") : resourceNames;
        return resources.stream()
                .flatMap(resource ->
                        names.stream()
                                .map(name ->
                                        new AccessRequest.Resource(
                                                verb, group, resource, namespace, name)));
    }

    /** Returns true if the rule allows the request on at least one object, whatever its name. */
    boolean allowsSomeName(AccessRequest.Resource request) {
        return allows(
                resourceNames.isEmpty() ? request : request.withName(resourceNames.getFirst()));
    }

    private boolean includesResource(String resource) {
        int slash = resource.indexOf('/');
        return includes(resources, resource)
                || (slash > 0 && resources.contains(WILDCARD + resource.substring(slash)));
    }

    private static boolean includes(List<String> allowed, String value) {
        return allowed.contains(WILDCARD) || allowed.contains(value);
    }

    private static boolean matchesPath(String pattern, String path) {
        return pattern.endsWith(WILDCARD)
                ? path.startsWith(pattern.substring(0, pattern.length() - 1))
                : path.equals(pattern);
    }
}
