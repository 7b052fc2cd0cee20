package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Map;

/**
 * Keeps a bare Pod out of a member in which a ReplicaSet selects it. A ReplicaSet adopts such a Pod
 * and deletes its surplus, so the Pod would start again and again.
 */
public final class PodAdoptionRule {
    /** The field of a reduced ReplicaSet that has its selector, as text, which is smaller. */
    private static final String CACHED_FIELD = "selector";

    private PodAdoptionRule() {}

    /** Adds a ReplicaSet's selector to the reduced form in which it is cached. */
    public static void retain(ResourceType type, Document object, ObjectNode reduced) {
        if (type.equals(ResourceType.REPLICA_SETS)) {
            reduced.put(CACHED_FIELD, object.at("spec", "selector").toString());
        }
    }

    /**
     * Checks a new Pod. This takes a request only if the member's informer cache is incomplete.
     *
     * @throws MemberException if a ReplicaSet selects the Pod
     */
    public static void requireNoAdopter(Document pod, ClusterName member, MemberPort members) {
        ResourceType type = ResourceType.REPLICA_SETS;
        List<Document> replicaSets =
                members.cached(member, type)
                        .map(cache ->
                                ResourceRanges.ofType(cache.keySet(), type, pod.namespace())
                                        .stream()
                                        .map(cache::get)
                                        .toList())
                        .orElseGet(() -> members.list(member, type, pod.namespace(), Map.of()));
        Map<String, String> labels = pod.labels();
        for (Document replicaSet : replicaSets) {
            if (selectorOf(replicaSet).matches(labels)) {
                throw MemberException.refused(
                        member,
                        "ReplicaSet "
                                + replicaSet.name()
                                + " selects this Pod, and would adopt and delete it; change the"
                                + " Pod's labels");
            }
        }
    }

    private static LabelSelector selectorOf(Document replicaSet) {
        return replicaSet
                .optionalText(CACHED_FIELD)
                .map(text -> Document.parse(text).read(LabelSelector.class))
                .orElseGet(() -> replicaSet.read(LabelSelector.class, "spec", "selector"));
    }
}
