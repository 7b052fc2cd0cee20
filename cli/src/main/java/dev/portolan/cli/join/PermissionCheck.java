package dev.portolan.cli.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.connect.NamespaceInspector;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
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
                .filter(role -> !role.name().equals(NamespaceInspector.ROLE))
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
        String group = rule.at("/apiGroups/0").asText();
        String name = rule.at("/resourceNames/0").asText();
        List<Permission> permissions = new ArrayList<>();
        for (String resource : ObjectFields.strings(rule.path("resources"))) {
            String[] parts = (resource + "/").split("/", -1);
            for (String verb : ObjectFields.strings(rule.path("verbs"))) {
                permissions.add(
                        new Permission(verb, group, parts[0], parts[1], namespace.name(), name));
            }
        }
        return permissions.stream();
    }

    static boolean isAllowed(ClusterClient cluster, Permission permission, boolean self) {
        ObjectNode review = Json.mapper().createObjectNode();
        ObjectNode spec = review.putObject("spec").set("resourceAttributes", Json.tree(permission));
        if (!self) {
            spec.put("user", SERVICE_ACCOUNT);
        }
        String path =
                "apis/authorization.k8s.io/v1/" + (self ? "self" : "") + "subjectaccessreviews";
        return cluster.post(path, Document.wrap(review)).at("status", "allowed").asBoolean();
    }
}
