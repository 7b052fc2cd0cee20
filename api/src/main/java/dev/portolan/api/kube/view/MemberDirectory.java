package dev.portolan.api.kube.view;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.Map;
import java.util.TreeMap;

/** The members and their readiness, from this node's copy of the store. Thread-safe. */
final class MemberDirectory {
    private final ResourceStore store;

    MemberDirectory(ResourceStore store) {
        this.store = store;
    }

    /** Returns all members in name order, each with true if it is Ready. */
    Map<ClusterName, Boolean> readiness() {
        Map<ClusterName, Boolean> members = new TreeMap<>();
        for (StoredObject object : store.listLocal(ResourceType.MEMBER_CLUSTERS, Namespace.NONE)) {
            members.put(new ClusterName(object.key().name()), isReady(object));
        }
        return members;
    }

    boolean isReady(ClusterName member) {
        return store.getLocal(MemberCluster.key(member))
                .filter(MemberDirectory::isReady)
                .isPresent();
    }

    boolean exists(String name) {
        return store.getLocal(ResourceKey.of(ResourceType.MEMBER_CLUSTERS, name)).isPresent();
    }

    private static boolean isReady(StoredObject member) {
        return ObjectFields.conditionStatus(member.content(), MemberCluster.READY).equals("True");
    }
}
