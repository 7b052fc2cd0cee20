package dev.portolan.members.inventory;

import dev.portolan.members.InventoryOptions;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.SystemObjects;
import dev.portolan.model.resource.Write;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The writes that make the stored ClusterProfiles match the members. Pure.
 *
 * @param blocked the MemberClusters whose name another cluster manager's profile has taken
 */
record ClusterProfileDiff(List<Write> writes, List<StoredObject> blocked) {
    /**
     * A member to publish.
     *
     * @param endpoint empty if consumers cannot reach the member
     */
    record Member(StoredObject object, MemberCluster cluster, Optional<PublicEndpoint> endpoint) {}

    /**
     * @param profiles the profiles of all namespaces, so that a change of the inventory's namespace
     *     leaves none behind
     * @param namespace the inventory's Namespace, if it exists
     */
    static ClusterProfileDiff between(
            List<Member> members,
            List<StoredObject> profiles,
            Optional<StoredObject> namespace,
            InventoryOptions options,
            Instant now) {
        List<Write> writes = new ArrayList<>();
        List<StoredObject> blocked = new ArrayList<>();
        if (namespace.filter(ClusterProfileDiff::isTerminating).isPresent()) {
            return new ClusterProfileDiff(writes, blocked);
        }
        if (!members.isEmpty()) {
            namespaceWrite(namespace, options, now).ifPresent(writes::add);
        }
        Map<ResourceKey, StoredObject> remaining = new TreeMap<>();
        profiles.forEach(profile -> remaining.put(profile.key(), profile));
        for (Member member : members) {
            var key =
                    new ResourceKey(
                            ResourceType.CLUSTER_PROFILES,
                            options.namespace(),
                            member.object().key().name());
            StoredObject stored = remaining.remove(key);
            if (stored == null) {
                Document blank =
                        SystemObjects.create(
                                ClusterProfiles.API_VERSION, ClusterProfiles.KIND, key, now);
                writes.add(Write.create(key, fill(blank, member, options)));
            } else if (!ClusterProfiles.isOurs(stored.content())) {
                blocked.add(member.object());
            } else {
                update(stored, fill(stored.content(), member, options)).ifPresent(writes::add);
            }
        }
        remaining.values().stream()
                .filter(profile ->
                        ClusterProfiles.isOurs(profile.content()) && !isTerminating(profile))
                .forEach(profile -> writes.add(delete(profile, now)));
        return new ClusterProfileDiff(writes, blocked);
    }

    private static Document fill(Document profile, Member member, InventoryOptions options) {
        Instant joinedAt = member.object().content().createdAt().orElse(Instant.EPOCH);
        return ClusterProfiles.fill(
                profile, member.cluster(), member.endpoint(), options, joinedAt);
    }

    /** KEP-4322 marks an inventory as a cluster set by a label on its namespace. */
    private static Optional<Write> namespaceWrite(
            Optional<StoredObject> stored, InventoryOptions options, Instant now) {
        if (stored.isPresent()) {
            return update(stored.get(), withClusterSet(stored.get().content(), options));
        }
        var key = ResourceKey.of(ResourceType.NAMESPACES, options.namespace().name());
        Document created =
                SystemObjects.create("v1", "Namespace", key, now)
                        .edit(root -> {
                            root.withObject("/metadata/labels")
                                    .put("kubernetes.io/metadata.name", key.name());
                            root.putObject("status").put("phase", "Active");
                        });
        return Optional.of(Write.create(key, withClusterSet(created, options)));
    }

    private static Document withClusterSet(Document namespace, InventoryOptions options) {
        return namespace.edit(root ->
                root.withObject("/metadata/labels")
                        .put(ClusterProfiles.CLUSTER_SET_LABEL, options.clusterSet()));
    }

    private static Optional<Write> update(StoredObject stored, Document desired) {
        Document before = stored.content();
        if (desired.equals(before)) {
            return Optional.empty();
        }
        long generation = before.at("metadata", "generation").asLong();
        Document after =
                desired.at("spec").equals(before.at("spec"))
                        ? desired
                        : desired.edit(root ->
                                root.withObject("/metadata").put("generation", generation + 1));
        return Optional.of(Write.update(stored.key(), after, stored.revision()));
    }

    /** A consumer's finalizer holds the profile until the consumer has forgotten the cluster. */
    private static Write delete(StoredObject profile, Instant now) {
        if (profile.content().at("metadata", "finalizers").isEmpty()) {
            return Write.delete(profile.key(), profile.revision());
        }
        String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
        return Write.update(
                profile.key(),
                profile.content()
                        .edit(root ->
                                root.withObject("/metadata")
                                        .put("deletionTimestamp", time)
                                        .put("deletionGracePeriodSeconds", 0)),
                profile.revision());
    }

    private static boolean isTerminating(StoredObject object) {
        return object.content().has("metadata", "deletionTimestamp");
    }
}
