package dev.portolan.api.controller;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.volume.BackupLocation;
import dev.portolan.model.volume.BackupRule;
import dev.portolan.model.volume.ReplicationPolicy;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Maintains the condition {@code Accepted} of override policies and ReplicationPolicies, which
 * names the members and the BackupLocation that a policy refers to in vain. Admission cannot refuse
 * such a policy, because they may be created later. The key is the policy.
 */
final class PolicyReferenceChecker implements Reconciler<ResourceKey> {
    private static final List<ResourceType> POLICIES =
            List.of(
                    ResourceType.OVERRIDE_POLICIES,
                    ResourceType.CLUSTER_OVERRIDE_POLICIES,
                    ResourceType.REPLICATION_POLICIES);

    private final ResourceStore store;
    private final InstantSource clock;

    /** The policies that name a member or a location. Only {@link #observe} uses it. */
    private final SetMultimap<ResourceKey, ResourceKey> referrers = HashMultimap.create();

    PolicyReferenceChecker(ResourceStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    @Override
    public List<ResourceType> types() {
        return Stream.concat(
                        POLICIES.stream(),
                        Stream.of(ResourceType.MEMBER_CLUSTERS, ResourceType.BACKUP_LOCATIONS))
                .toList();
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        ResourceKey key = event.object().key();
        if (POLICIES.contains(key.type())) {
            Stream.concat(event.previous().stream(), Stream.of(event.object()))
                    .flatMap(PolicyReferenceChecker::references)
                    .forEach(named -> referrers.remove(named, key));
            if (event.type() != WatchEvent.Type.DELETED) {
                references(event.object()).forEach(named -> referrers.put(named, key));
                enqueue.accept(key);
            }
        } else if (event.type() != WatchEvent.Type.MODIFIED) {
            referrers.get(key).forEach(enqueue);
        }
    }

    private static Stream<ResourceKey> references(StoredObject policy) {
        if (OverridePolicy.isType(policy.key().type())) {
            return OverridePolicy.tryRead(policy.content()).stream()
                    .flatMap(PolicyReferenceChecker::members)
                    .map(MemberCluster::key);
        }
        return ObjectFields.tryRead(policy.content(), ReplicationPolicy::read).stream()
                .map(ReplicationPolicy::spec)
                .flatMap(spec ->
                        Stream.concat(
                                spec
                                        .backup()
                                        .map(BackupRule::location)
                                        .map(BackupLocation::key)
                                        .stream(),
                                members(spec).map(MemberCluster::key)));
    }

    private static Stream<ClusterName> members(OverridePolicy policy) {
        return policy.spec().overrides().stream().flatMap(rule -> rule.clusters().namedClusters());
    }

    private static Stream<ClusterName> members(ReplicationPolicy.Spec policy) {
        return policy.externalStorage().stream().flatMap(storage -> storage.members().stream());
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        return ReconcileResult.write(store.getLocal(key).flatMap(this::update).stream().toList());
    }

    private Optional<Write> update(StoredObject stored) {
        Document policy = stored.content();
        Condition accepted =
                OverridePolicy.isType(stored.key().type())
                        ? check(OverridePolicy.read(policy))
                        : check(ReplicationPolicy.read(policy).spec());
        Document updated =
                policy.edit(root -> {
                    ObjectNode status = root.withObjectProperty("status");
                    accepted.putInto(status);
                    Condition.setStatus(root, status);
                });
        return updated.isSameJson(policy)
                ? Optional.empty()
                : Optional.of(Write.replace(stored, updated));
    }

    /** The other rules, and the rule in its other members, still apply. */
    private Condition check(OverridePolicy policy) {
        return checkMembers(members(policy), /* areRequired= */ false);
    }

    private Condition check(ReplicationPolicy.Spec policy) {
        return policy.backup()
                .map(BackupRule::location)
                .filter(name -> store.getLocal(BackupLocation.key(name)).isEmpty())
                .map(name ->
                        accepted(
                                false,
                                "UnknownLocation",
                                "the BackupLocation " + name + " does not exist"))
                .orElseGet(() -> checkMembers(members(policy), /* areRequired= */ true));
    }

    private Condition checkMembers(Stream<ClusterName> named, boolean areRequired) {
        List<ClusterName> unknown =
                named.distinct()
                        .filter(name -> store.getLocal(MemberCluster.key(name)).isEmpty())
                        .sorted()
                        .toList();
        return unknown.isEmpty()
                ? accepted(true, "InForce", "all that it names exists")
                : accepted(
                        !areRequired,
                        "UnknownCluster",
                        "it names "
                                + MessageText.count(
                                        unknown.size(), "cluster that has", "clusters that have")
                                + " not joined: "
                                + MessageText.list(unknown));
    }

    private Condition accepted(boolean isTrue, String reason, String message) {
        return Condition.of("Accepted", isTrue, reason, message, clock.instant());
    }
}
