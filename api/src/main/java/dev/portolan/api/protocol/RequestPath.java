package dev.portolan.api.protocol;

import dev.portolan.model.resource.Namespace;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A parsed URL path of the Kubernetes API. */
public sealed interface RequestPath {
    /** The subresource that takes any further path and query. */
    String PROXY = "proxy";

    /** {@code /api}: the versions of the core group. */
    record CoreVersions() implements RequestPath {}

    /** {@code /apis}: all groups. */
    record Groups() implements RequestPath {}

    /** {@code /apis/apps}: one group. */
    record Group(String group) implements RequestPath {}

    /** {@code /api/v1}, {@code /apis/apps/v1}: the resources of a version. */
    record Resources(String group, String version) implements RequestPath {}

    /**
     * The path of a collection (empty {@code name}), an object or a subresource.
     *
     * @param namespace {@link Namespace#NONE} for cluster-scoped objects and for lists across all
     *     namespaces
     * @param legacyWatch true for the deprecated form {@code /api/v1/watch/...}
     */
    @RecordBuilder
    record Resource(
            String group,
            String version,
            Namespace namespace,
            String plural,
            String name,
            String subresource,
            boolean legacyWatch)
            implements RequestPath, RequestPathResourceBuilder.With {
        /**
         * Returns true if a GET of this path is a watch. The query of a proxy call belongs to the
         * pod.
         */
        public boolean isWatch(Map<String, List<String>> query) {
            return legacyWatch
                    || (!subresource.equals(PROXY)
                            && ApiRequest.isTrue(query.getOrDefault("watch", List.of())));
        }

        public boolean isCollection() {
            return name.isEmpty();
        }

        /** Returns true for a TokenRequest or TokenReview, whose bodies contain a credential. */
        public boolean carriesToken() {
            return group.isEmpty()
                    ? plural.equals("serviceaccounts") && subresource.equals("token")
                    : group.equals("authentication.k8s.io") && plural.equals("tokenreviews");
        }
    }

    /**
     * Parses a path. Returns empty unless it is a well-formed path under {@code /api} or {@code
     * /apis}.
     */
    static Optional<RequestPath> parse(String path) {
        List<String> segments =
                Arrays.stream(path.split("/")).filter(segment -> !segment.isEmpty()).toList();
        if (segments.isEmpty()) {
            return Optional.empty();
        }
        return switch (segments.getFirst()) {
            case "api" ->
                    switch (segments.size()) {
                        case 1 -> Optional.of(new CoreVersions());
                        case 2 -> Optional.of(new Resources("", segments.get(1)));
                        default ->
                                parseResource(
                                        "", segments.get(1), segments.subList(2, segments.size()));
                    };
            case "apis" ->
                    switch (segments.size()) {
                        case 1 -> Optional.of(new Groups());
                        case 2 -> Optional.of(new Group(segments.get(1)));
                        case 3 -> Optional.of(new Resources(segments.get(1), segments.get(2)));
                        default ->
                                parseResource(
                                        segments.get(1),
                                        segments.get(2),
                                        segments.subList(3, segments.size()));
                    };
            default -> Optional.empty();
        };
    }

    private static Optional<RequestPath> parseResource(
            String group, String version, List<String> segments) {
        boolean legacyWatch = segments.getFirst().equals("watch") && segments.size() > 1;
        List<String> rest = legacyWatch ? segments.subList(1, segments.size()) : segments;
        Namespace namespace = Namespace.NONE;
        if (rest.getFirst().equals("namespaces")
                && rest.size() > 2
                && !isNamespaceSubresource(group, rest)) {
            namespace = Namespace.of(rest.get(1));
            rest = rest.subList(2, rest.size());
        }
        if (rest.size() > 3 && (legacyWatch || !rest.get(2).equals(PROXY))) {
            return Optional.empty();
        }
        return Optional.of(
                new Resource(
                        group,
                        version,
                        namespace,
                        rest.getFirst(),
                        rest.size() > 1 ? rest.get(1) : "",
                        rest.size() > 2 ? rest.get(2) : "",
                        legacyWatch));
    }

    /**
     * Returns true for {@code /api/v1/namespaces/NAME/status} and {@code .../finalize}, which look
     * like collections but are subresources of the Namespace.
     */
    private static boolean isNamespaceSubresource(String group, List<String> segments) {
        return group.isEmpty()
                && segments.size() == 3
                && (segments.get(2).equals("status") || segments.get(2).equals("finalize"));
    }
}
