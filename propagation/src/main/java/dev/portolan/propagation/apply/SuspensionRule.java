package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GateContainer;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which planned writes to one member a suspension holds back. Derived objects, such as
 * service imports, are never held: stale endpoints would misdirect traffic. Nor are the writes on
 * which the fencing and failover of a protected workload rest, except that a revoked member gets no
 * new copy of the workload or its configuration. Pure.
 */
final class SuspensionRule {
    static final String PAUSED = "waits while the control cluster is paused";
    static final String REVOKED = "waits while its policy's author lacks the verb \"place\" here";

    /** The types that a suspended copy may still use although its template no longer names them. */
    private static final Set<ResourceType> DEPENDENCY_TYPES =
            Set.of(
                    ResourceType.CONFIG_MAPS,
                    ResourceType.SECRETS,
                    ResourceType.SERVICE_ACCOUNTS,
                    ResourceType.SERVICES,
                    ResourceType.VOLUME_CLAIMS);

    private final ApplyContext context;
    private final PropagationControls controls;

    SuspensionRule(ApplyContext context) {
        this.context = context;
        this.controls = context.controls();
    }

    /** Returns the reason to hold an apply or a release back, or empty if it may be written. */
    Optional<String> reasonToHold(CopyPlan.Apply apply) {
        ResourceKey key = apply.key();
        boolean isCreation = apply.cached().isEmpty();
        if (isDerived(key)) {
            return Optional.empty();
        }
        if (isFencing(apply, context)) {
            return isCreation ? revocation(apply) : Optional.empty();
        }
        if (isCreation && servesProtectedWorkload(key)) {
            boolean holdsVolumes =
                    key.type().equals(ResourceType.NAMESPACES)
                            || key.type().equals(ResourceType.VOLUME_CLAIMS);
            return holdsVolumes ? Optional.empty() : revocation(apply);
        }

        return memberSuspension()
                .or(() ->
                        isCreation && isNeededByUnsuspendedWorkload(key)
                                ? Optional.empty()
                                : ownSuspension(key))
                .or(() -> revocation(apply))
                .or(() -> apply.scalesDown() ? blockedMove(key) : Optional.empty());
    }

    /** Returns the reason to hold a delete back, or empty if the copy may be deleted. */
    Optional<String> reasonToHoldDelete(ResourceKey key, Set<DependencyHold> namespaceHolds) {
        if (isDerived(key) || isProtected(key, context)) {
            return Optional.empty();
        }
        return memberSuspension()
                .or(() -> ownSuspension(key))
                .or(() -> blockedMove(key))
                .or(() ->
                        DEPENDENCY_TYPES.contains(key.type())
                                        && namespaceHolds.contains(DependencyHold.SUSPENDED)
                                ? Optional.of(
                                        "is kept while a suspended object of its namespace may use"
                                                + " it")
                                : Optional.empty());
    }

    /**
     * Returns true if the write starts or stops a protected workload, or restores its {@link
     * GateContainer}.
     */
    static boolean isFencing(CopyPlan.Apply apply, ApplyContext context) {
        if (apply.verb() != CopyPlan.Verb.APPLY || !isProtected(apply.key(), context)) {
            return false;
        }
        List<String> replicas = context.desiredState().replicasPath(apply.key().type());
        List<String> containers =
                GateContainer.pathIn(
                        context.desiredState()
                                .byKey()
                                .find(apply.key())
                                .flatMap(DesiredObject::interpreter));
        return apply.cached()
                .map(live ->
                        isStopped(live, replicas) != isStopped(apply.body(), replicas)
                                || !gate(live, containers).equals(gate(apply.body(), containers)))
                .orElse(true);
    }

    private static List<JsonNode> gate(Document workload, List<String> path) {
        return workload.items(path.toArray(String[]::new)).stream()
                .filter(container -> container.path("name").asText().equals(GateContainer.NAME))
                .flatMap(container ->
                        Stream.of(
                                container.path("image"),
                                container.path("command"),
                                container.path("args")))
                .toList();
    }

    private static boolean isStopped(Document workload, List<String> replicasPath) {
        return workload.at(replicasPath.toArray(String[]::new)).asInt(1) == 0;
    }

    private static boolean isProtected(ResourceKey key, ApplyContext context) {
        DesiredObject desired = context.desiredState().byKey().get(key);
        return desired != null && desired.isProtected();
    }

    private boolean servesProtectedWorkload(ResourceKey key) {
        if (key.type().equals(ResourceType.NAMESPACES)) {
            return ResourceRanges.inNamespace(
                            context.desiredState().byKey().keySet(), Namespace.of(key.name()))
                    .stream()
                    .anyMatch(object -> isProtected(object, context));
        }
        return controls.usesOf(key).stream().anyMatch(use -> isProtected(use.workload(), context));
    }

    private boolean isDerived(ResourceKey key) {
        Document live = context.liveObjects().get(key);
        return context.derivedObjects().containsKey(key)
                || (live != null && live.has("metadata", "labels", ManagedMetadata.DERIVED));
    }

    private boolean isNeededByUnsuspendedWorkload(ResourceKey key) {
        return controls.usesOf(key).stream()
                .anyMatch(use ->
                        !use.workload().equals(key)
                                && use.suspendedBy().isEmpty()
                                && use.members().contains(context.member()));
    }

    private Optional<String> revocation(CopyPlan.Apply apply) {
        // A StatefulSet is stopped before it leaves.
        if (apply.key().type().equals(ResourceType.STATEFUL_SETS)
                && !context.isPlacedHere(apply.key())
                && ClaimRetention.isStopped(apply.body())) {
            return Optional.empty();
        }
        return apply.verb() == CopyPlan.Verb.APPLY
                        && controls.isRevoked(apply.key(), context.member())
                ? Optional.of(REVOKED)
                : Optional.empty();
    }

    private Optional<String> memberSuspension() {
        return controls.suspendedMembers().contains(context.member())
                ? Optional.of(
                        context.desiredState().control().isPaused()
                                ? PAUSED
                                : "waits while the member is suspended")
                : Optional.empty();
    }

    private Optional<String> ownSuspension(ResourceKey key) {
        Document live = context.liveObjects().get(key);
        return controls.suspendedBy(key)
                .or(() ->
                        live == null || context.desiredState().byKey().containsKey(key)
                                ? Optional.empty()
                                : controls.unplacedSuspension().apply(key, live))
                .map(source -> "waits while it is suspended by " + source);
    }

    /**
     * Returns the reason not to stop replicas whose successors a suspended member cannot start.
     * {@link WorkloadMoveRule} ensures this for the workloads that start before they stop.
     */
    private Optional<String> blockedMove(ResourceKey key) {
        DesiredObject desired = context.desiredState().byKey().get(key);
        if (controls.suspendedMembers().isEmpty()
                || desired == null
                || !(desired.hasSingleWriter()
                        || desired.runsOnce()
                        || key.type().equals(ResourceType.CRON_JOBS))) {
            return Optional.empty();
        }
        Map<ClusterName, MemberReplicaCounts> copies =
                context.replicaCounts().getOrDefault(key, Map.of());
        return desired.shares().entrySet().stream()
                .filter(share -> controls.suspendedMembers().contains(share.getKey()))
                .filter(share ->
                        share.getValue()
                                > copies.getOrDefault(share.getKey(), new MemberReplicaCounts(0, 0))
                                        .replicas())
                .map(Map.Entry::getKey)
                .min(Comparator.naturalOrder())
                .map(target -> "stays while " + target + ", where it moves to, is suspended");
    }

    /**
     * Returns true if a copy is held as it is, so that the dependencies of its namespace must stay.
     */
    boolean holdsDependencies(ResourceKey key) {
        return !DEPENDENCY_TYPES.contains(key.type())
                && !isDerived(key)
                && (controls.isRevoked(key, context.member())
                        || ownSuspension(key).or(() -> blockedMove(key)).isPresent());
    }
}
