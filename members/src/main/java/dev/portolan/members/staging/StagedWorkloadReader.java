package dev.portolan.members.staging;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.members.apply.DesiredObject;
import dev.portolan.members.apply.DesiredState;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.RolloutRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.rollout.Rollout;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the staged workloads. Create it after reading the templates: the store is not read
 * atomically, and an edit must never be seen without the rollout rule that preceded it.
 */
final class StagedWorkloadReader {
    private static final Logger LOG = LoggerFactory.getLogger(StagedWorkloadReader.class);

    private static final Set<ResourceType> STAGED_TYPES =
            Set.of(ResourceType.DEPLOYMENTS, ResourceType.STATEFUL_SETS, ResourceType.DAEMON_SETS);

    /** The decoded policies, by the identity of their documents; empty if one is invalid. */
    private static final Cache<Document, Optional<Policy>> POLICIES =
            CacheBuilder.newBuilder().weakKeys().build();

    private record Policy(PlacementPolicy placing, Optional<RolloutRule> rollout) {}

    private final ResourceStore store;
    private final Map<Namespace, List<Policy>> staging = new HashMap<>();
    private final Map<ResourceKey, StoredObject> rollouts = new HashMap<>();

    StagedWorkloadReader(ResourceStore store) {
        this.store = store;
        Stream.concat(
                        list(ResourceType.PLACEMENT_POLICIES),
                        list(ResourceType.CLUSTER_PLACEMENT_POLICIES))
                .filter(object -> object.content().has("spec", "rollout"))
                .flatMap(object -> decode(object).stream())
                .forEach(policy ->
                        staging.computeIfAbsent(
                                        policy.placing().namespace(), _ -> new ArrayList<>())
                                .add(policy));
        list(ResourceType.ROLLOUTS).forEach(object -> rollouts.put(object.key(), object));
    }

    Map<ResourceKey, StoredObject> rollouts() {
        return rollouts;
    }

    boolean isUnused() {
        return staging.isEmpty() && rollouts.isEmpty();
    }

    Optional<StagedWorkload> read(Placement placement, DesiredState state) {
        DesiredObject desired = state.byKey().get(DesiredState.workloadKey(placement, List.of()));
        if (desired == null || !STAGED_TYPES.contains(desired.key().type())) {
            return Optional.empty();
        }
        Document template = desired.template().content();
        Optional<StoredObject> stored =
                Optional.ofNullable(rollouts.get(Rollout.key(placement.key())));
        List<Policy> candidates = new ArrayList<>(staging.getOrDefault(Namespace.NONE, List.of()));
        candidates.addAll(staging.getOrDefault(placement.namespace(), List.of()));
        if (candidates.isEmpty() && stored.isEmpty()) {
            return Optional.empty();
        }
        Optional<Policy> own =
                placement
                        .policyKey()
                        .flatMap(this::get)
                        .flatMap(StagedWorkloadReader::decode)
                        .filter(policy -> policy.placing().selects(template));
        boolean isMovingToStagingPolicy =
                candidates.stream()
                        .anyMatch(other ->
                                own.map(policy -> outranks(other, policy)).orElse(true)
                                        && other.placing().selects(template));
        Optional<RolloutRule> rule = own.flatMap(Policy::rollout);
        if (rule.isEmpty() && !isMovingToStagingPolicy && (own.isPresent() || stored.isEmpty())) {
            return Optional.empty();
        }
        Map<Integer, StoredVersion> versions = new HashMap<>();
        Optional<Rollout> rollout =
                stored.filter(object -> isOwnedBy(object, template))
                        .flatMap(object -> load(object, versions));
        return Optional.of(
                new StagedWorkload(
                        placement,
                        desired.template(),
                        rule.filter(_ -> !isMovingToStagingPolicy),
                        VersionContent.of(
                                desired,
                                placement.spec().dependencies(),
                                versions.values(),
                                state,
                                this::get),
                        stored,
                        rollout,
                        versions));
    }

    private static boolean outranks(Policy first, Policy second) {
        return PlacementPolicy.PRECEDENCE.compare(first.placing(), second.placing()) < 0;
    }

    /** The Rollout of a deleted workload says nothing about a new one of the same name. */
    private static boolean isOwnedBy(StoredObject rollout, Document template) {
        return rollout.content()
                .at("metadata", "ownerReferences")
                .path(0)
                .path("uid")
                .asText()
                .equals(template.uid());
    }

    private Optional<Rollout> load(StoredObject object, Map<Integer, StoredVersion> versions) {
        try {
            Rollout rollout = Rollout.read(object.content());
            rollout.status()
                    .versions()
                    .forEach(version ->
                            VersionSnapshots.load(version, rollout.namespace(), this::get)
                                    .ifPresent(loaded -> versions.put(version.number(), loaded)));
            return Optional.of(rollout);
        } catch (DocumentException e) {
            logUnreadable(object, e);
            return Optional.empty();
        }
    }

    private static Optional<Policy> decode(StoredObject object) {
        return POLICIES.asMap()
                .computeIfAbsent(
                        object.content(),
                        policy -> {
                            try {
                                return Optional.of(
                                        new Policy(
                                                PlacementPolicy.read(policy),
                                                RolloutRule.read(policy)));
                            } catch (DocumentException e) {
                                logUnreadable(object, e);
                                return Optional.empty();
                            }
                        });
    }

    private static void logUnreadable(StoredObject object, DocumentException cause) {
        LOG.warn(
                "event=object-unreadable object=\"{}\" reason=\"{}\"",
                object.key(),
                cause.getMessage());
    }

    Optional<StoredObject> get(ResourceKey key) {
        return store.get(key, ReadConsistency.LOCAL);
    }

    private Stream<StoredObject> list(ResourceType type) {
        return store.list(type, Namespace.NONE, ReadConsistency.LOCAL).items().stream();
    }
}
