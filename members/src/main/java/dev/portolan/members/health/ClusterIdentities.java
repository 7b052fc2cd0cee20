package dev.portolan.members.health;

import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;

/**
 * Keeps one cluster from being a member under two names. A cluster's identity is the UID of its
 * namespace {@code kube-system} (KEP-2149). The first member to store it in {@code
 * status.clusterId} holds it until that member is deleted. Thread-safe.
 */
public final class ClusterIdentities implements IdentityClaims {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterIdentities.class);

    private final ResourceStore store;

    public ClusterIdentities(ResourceStore store) {
        this.store = store;
    }

    /**
     * Reads a cluster's identity; empty if it has no {@code kube-system}.
     *
     * @throws MemberException if the cluster refuses or does not answer
     */
    public static Optional<String> readClusterId(MemberConnection cluster) {
        MemberApi.Response response = cluster.api().get("api/v1/namespaces/kube-system");
        if (response.code() == 404) {
            return Optional.empty();
        }
        return Optional.of(
                        cluster.api().requireSuccess("get namespace kube-system", response).uid())
                .filter(uid -> !uid.isEmpty())
                .map(MessageText::abbreviateName);
    }

    @Override
    public synchronized Optional<ClusterName> tryClaim(ClusterName member, String clusterId) {
        Optional<StoredObject> claimant = store.getLocal(MemberCluster.key(member));
        Optional<StoredObject> holder =
                claimant.filter(object -> holds(object, clusterId)).or(() -> findHolder(clusterId));
        if (claimant.isEmpty() || (holder.isPresent() && !holder.equals(claimant))) {
            return holder.map(object -> new ClusterName(object.key().name()));
        }
        Document stored = claimant.get().content();
        String endpoint = stored.text("spec", "endpoint");
        if (holder.isPresent() && stored.text("status", "endpoint").equals(endpoint)) {
            return Optional.of(member);
        }
        Document claimed =
                stored.edit(root ->
                        root.withObject("/status")
                                .put("clusterId", clusterId)
                                .put("endpoint", endpoint));
        try {
            WriteOutcome outcome = store.write(Write.replace(claimant.get(), claimed));
            return outcome instanceof WriteOutcome.Written ? Optional.of(member) : Optional.empty();
        } catch (StoreException e) {
            LOG.debug("event=cluster-id-not-stored member={} reason={}", member, e.reason());
            return Optional.empty();
        }
    }

    private Optional<StoredObject> findHolder(String clusterId) {
        return store.listLocal(ResourceType.MEMBER_CLUSTERS, Namespace.NONE).stream()
                .filter(object -> holds(object, clusterId))
                .findFirst();
    }

    private static boolean holds(StoredObject member, String clusterId) {
        return member.content().text("status", "clusterId").equals(clusterId);
    }
}
