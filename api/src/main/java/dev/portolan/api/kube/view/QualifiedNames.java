package dev.portolan.api.kube.view;

import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.query.ListSelector;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.ResourceKey;

import java.util.Map;

/**
 * The naming rule of the federated view: a member's object is called {@code NAME.MEMBER}. A
 * member's name has no dot, so the result is unique, and it never changes when other objects
 * appear.
 */
final class QualifiedNames {
    /** The label with the name of the object's member. */
    static final String CLUSTER_LABEL = "portolan.dev/cluster";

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

    /**
     * Returns true if a list asks where pods run. Any other has a Pod template in place of its
     * copies, so that programs count it once.
     */
    static boolean selectsCopies(ApiRequest request) {
        return request.parameter("labelSelector").orElse("").contains(CLUSTER_LABEL)
                || request.parameter("fieldSelector")
                        .filter(terms ->
                                terms.contains("spec.nodeName") || terms.contains("metadata.name="))
                        .isPresent();
    }

    /** Returns the part of a name that would be its member. */
    static String suffix(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /** Returns a name without its member. */
    static String strip(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('.')));
    }
}
