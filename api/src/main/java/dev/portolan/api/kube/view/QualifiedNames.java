package dev.portolan.api.kube.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.query.ListSelector;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.view.MemberObject;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The naming rule of the federated view: a member's object is called {@code NAME.MEMBER}. A
 * member's name has no dot, so the result is unique, and it never changes when other objects
 * appear.
 */
final class QualifiedNames {
    /** The label with the name of the object's member. */
    static final String CLUSTER_LABEL = "portolan.dev/cluster";

    private static final Set<String> VIEWED_KINDS =
            Set.of("Pod", "ReplicaSet", "Node", "EndpointSlice");

    private QualifiedNames() {}

    static String qualify(String name, ClusterName member) {
        return name + "." + member;
    }

    static ResourceKey qualify(ResourceKey key, ClusterName member) {
        return new ResourceKey(key.type(), key.namespace(), qualify(key.name(), member));
    }

    /** Returns false if a selector rules out a member by {@link #CLUSTER_LABEL}. */
    static boolean maySelect(ListSelector selector, ClusterName member) {
        LabelSelector labels = selector.labels();
        return labels.matchLabels()
                        .getOrDefault(CLUSTER_LABEL, member.value())
                        .equals(member.value())
                && labels.matchExpressions().stream()
                        .filter(term -> term.key().equals(CLUSTER_LABEL))
                        .allMatch(term -> term.matches(Map.of(CLUSTER_LABEL, member.value())));
    }

    /** Returns the part of a name that would be its member. */
    static String suffix(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /**
     * Returns an object as the view shows it: labelled with its member, and with qualified names
     * for itself and for the other objects of the view that it refers to.
     */
    static Document present(MemberObject object) {
        ClusterName member = object.member();
        return object.content()
                .edit(root -> {
                    ObjectNode metadata = root.withObject("/metadata");
                    metadata.remove(List.of("managedFields", "resourceVersion"));
                    metadata.withObject("/labels").put(CLUSTER_LABEL, member.value());

                    qualifyField(metadata, "name", member);
                    qualifyField(root.path("spec"), "nodeName", member);
                    qualifyReference(root.path("involvedObject"), member);
                    metadata.path("ownerReferences")
                            .forEach(owner -> qualifyReference(owner, member));
                    for (JsonNode endpoint : root.path("endpoints")) {
                        qualifyField(endpoint, "nodeName", member);
                        qualifyReference(endpoint.path("targetRef"), member);
                    }
                });
    }

    private static void qualifyReference(JsonNode reference, ClusterName member) {
        if (VIEWED_KINDS.contains(reference.path("kind").asText())) {
            qualifyField(reference, "name", member);
        }
    }

    private static void qualifyField(JsonNode parent, String field, ClusterName member) {
        if (parent instanceof ObjectNode object && !object.path(field).asText().isEmpty()) {
            object.put(field, qualify(object.path(field).asText(), member));
        }
    }
}
