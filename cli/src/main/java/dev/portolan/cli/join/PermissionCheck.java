package dev.portolan.cli.join;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * A check, with SubjectAccessReviews, that the control cluster still has every permission in a
 * member that {@code join} grants.
 */
final class PermissionCheck {
    private static final int CONCURRENT_REVIEWS = 16;
    private static final String SERVICE_ACCOUNT = "system:serviceaccount:portolan-system:portolan";

    /** The {@code resourceAttributes} of a SubjectAccessReview. */
    record Permission(
            String verb,
            String group,
            String resource,
            String subresource,
            String namespace,
            String name) {
        @Override
        public String toString() {
            return verb
                    + " "
                    + new ResourceType(group, resource)
                    + (subresource.isEmpty() ? "" : "/" + subresource);
        }
    }

    private PermissionCheck() {}

    /**
     * Returns the permissions that the member denies.
     *
     * @param asControlCluster true if the client has the control cluster's own credentials
     */
    static List<Permission> missing(ClusterClient cluster, boolean asControlCluster) {
        return MemberManifests.access().stream()
                .flatMap(role ->
                        role.items("rules").stream()
                                .flatMap(rule -> permissions(rule, role.namespace())))
                .gather(
                        Gatherers.mapConcurrent(
                                CONCURRENT_REVIEWS,
                                permission ->
                                        Optional.of(permission)
                                                .filter(_ ->
                                                        !isAllowed(
                                                                cluster,
                                                                permission,
                                                                asControlCluster))))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Stream<Permission> permissions(JsonNode rule, Namespace namespace) {
        return rule.path("resources")
                .valueStream()
                .map(resource -> (resource.asText() + "/").split("/", -1))
                .flatMap(resource ->
                        rule.path("verbs")
                                .valueStream()
                                .map(verb ->
                                        new Permission(
                                                verb.asText(),
                                                rule.at("/apiGroups/0").asText(),
                                                resource[0],
                                                resource[1],
                                                namespace.name(),
                                                rule.at("/resourceNames/0").asText())));
    }

    static boolean isAllowed(ClusterClient cluster, Permission permission, boolean self) {
        Document review =
                Document.empty()
                        .edit(root -> {
                            root.withObject("/spec")
                                    .set("resourceAttributes", Json.tree(permission));
                            if (!self) {
                                root.withObject("/spec").put("user", SERVICE_ACCOUNT);
                            }
                        });
        return cluster.post(
                        "apis/authorization.k8s.io/v1/"
                                + (self ? "self" : "")
                                + "subjectaccessreviews",
                        review)
                .at("status", "allowed")
                .asBoolean();
    }
}
