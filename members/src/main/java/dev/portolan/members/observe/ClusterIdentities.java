package dev.portolan.members.observe;

import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;

/**
 * Keeps one cluster from being a member under two names. A cluster's identity is the UID of its
 * namespace {@code kube-system} (KEP-2149). The first member to store it in {@code
 * status.clusterId} holds it until that member is deleted. Thread-safe.
 */
public final class ClusterIdentities implements IdentityClaims {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterIdentities.class);
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final ResourceStore store;

    public ClusterIdentities(ResourceStore store) {
        this.store = store;
    }

    /**
     * Reads a cluster's identity; empty if it has no {@code kube-system}.
     *
     * @throws MemberException if the cluster refuses or does not answer
     */
    public static Optional<String> read(MemberConnection cluster) {
        MemberApi.Answer answer = cluster.api().get("api/v1/namespaces/kube-system");
        if (answer.code() == 404) {
            return Optional.empty();
        }
        return Optional.of(cluster.api().require("get namespace kube-system", answer).uid())
                .filter(uid -> !uid.isEmpty());
    }

    /** Blocks while the store cannot be written. */
    @Override
    public ClusterName claim(ClusterName member, String id) throws InterruptedException {
        Optional<ClusterName> holder = tryClaim(member, id);
        while (holder.isEmpty()) {
            Thread.sleep(RETRY_DELAY);
            holder = tryClaim(member, id);
        }
        return holder.get();
    }

    private synchronized Optional<ClusterName> tryClaim(ClusterName member, String id) {
        Optional<StoredObject> own = store.get(MemberCluster.key(member), ReadLevel.LOCAL);
        Optional<StoredObject> holder =
                own.filter(object -> holds(object, id)).or(() -> holder(id));
        if (own.isEmpty() || (holder.isPresent() && !holder.equals(own))) {
            return holder.map(object -> new ClusterName(object.key().name()));
        }
        Document stored = own.get().content();
        String endpoint = stored.text("spec", "endpoint");
        if (holder.isPresent() && stored.text("status", "endpoint").equals(endpoint)) {
            return Optional.of(member);
        }
        Document claimed =
                stored.edit(root ->
                        root.withObject("/status").put("clusterId", id).put("endpoint", endpoint));
        try {
            WriteOutcome outcome =
                    store.write(Write.update(own.get().key(), claimed, own.get().revision()));
            return outcome instanceof WriteOutcome.Written ? Optional.of(member) : Optional.empty();
        } catch (StoreException e) {
            LOG.debug("event=cluster-id-not-stored member={} reason={}", member, e.reason());
            return Optional.empty();
        }
    }

    private Optional<StoredObject> holder(String id) {
        return store
                .list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE, ReadLevel.LOCAL)
                .items()
                .stream()
                .filter(object -> holds(object, id))
                .findFirst();
    }

    private static boolean holds(StoredObject member, String id) {
        return member.content().text("status", "clusterId").equals(id);
    }
}
