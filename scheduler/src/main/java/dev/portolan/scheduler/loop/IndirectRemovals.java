package dev.portolan.scheduler.loop;

import com.google.common.collect.Maps;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementHold;
import dev.portolan.model.placement.PlacementHold.PendingRemoval;
import dev.portolan.model.placement.PlacementHold.Reason;
import dev.portolan.model.placement.PlacementHold.Trigger;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.FormerPolicy;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.MemberDemand;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.ClusterCache.EditVersion;
import dev.portolan.scheduler.loop.queue.GracePeriodTimers;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds back the removals that follow from an edit of a member, or of a policy for several
 * workloads. They wait for the next edit, and then for approval if they stop many replicas
 * together. The holds are in the Placements, so a new leader only starts the delay again. Not
 * thread-safe.
 */
final class IndirectRemovals {

    private final ClusterCache cache;
    private final GracePeriodTimers timers;
    private final Map<ResourceKey, Passed> lastPassed = new HashMap<>();
    private final Map<ResourceKey, Waiting> waiting = new HashMap<>();
    private final Map<Edit, Long> stoppedReplicas = new HashMap<>();

    /**
     * A removal that must wait.
     *
     * @param part the rest of the decision, if that must not
     */
    record Held(PlacementHold hold, Optional<Plan> part) {}

    /** A decision that was not held. It passes again if its commit has to be retried. */
    private record Passed(
            EditVersion version,
            Map<String, String> labels,
            Map<ClusterName, Integer> overriddenReplicas,
            List<ClusterReplicas> clusters) {}

    private record Waiting(
            PendingRemoval removal, EditVersion version, Instant since, Instant until) {}

    /** The removals that count together: those of one policy, or else those of all other edits. */
    private record Edit(Optional<String> policy) {
        static Edit of(PendingRemoval removal) {
            return new Edit(
                    Optional.of(removal.policy())
                            .filter(_ -> removal.trigger() == Trigger.PolicyEdit));
        }
    }

    /**
     * @param timers wakes a placement when its delay ends
     */
    IndirectRemovals(ClusterCache cache, GracePeriodTimers timers) {
        this.cache = cache;
        this.timers = timers;
    }

    void clear() {
        lastPassed.clear();
        waiting.clear();
        stoppedReplicas.clear();
        timers.clear();
    }

    void forget(ResourceKey key) {
        lastPassed.remove(key);
        stopWaiting(key);
    }

    /**
     * Returns empty if the plan may be committed. Must see every decision, to notice the edits
     * between them.
     */
    Optional<Held> review(ResourceKey key, PlacementPolicy policy, Plan plan, Instant now) {
        var next =
                new Passed(
                        cache.editVersion(policy),
                        plan.workload().labels(),
                        overriddenReplicas(plan.workload()),
                        plan.clusters());
        Optional<Held> held =
                cache.placement(key)
                        .filter(current ->
                                !current.spec().clusters().equals(plan.clusters())
                                        && !next.equals(lastPassed.get(key)))
                        .filter(current -> !choseItsPolicy(current, plan))
                        .flatMap(current -> review(current, policy, plan, now));
        if (held.isEmpty()) {
            stopWaiting(key);
            lastPassed.put(key, next);
        }
        return held;
    }

    private Optional<Held> review(
            Placement current, PlacementPolicy policy, Plan plan, Instant now) {
        var loss = PlannedLoss.of(current, plan, cache);
        if (loss.kept().isEmpty()) {
            return Optional.empty();
        }
        return triggerOf(current, policy, plan.workload(), loss)
                .filter(trigger -> isIndirect(trigger, current, policy))
                .flatMap(trigger ->
                        holdFor(current, policy, removalOf(current, trigger, policy, loss), now))
                .map(hold ->
                        new Held(
                                hold,
                                loss.isUrgent()
                                        ? Optional.of(loss.revertIn(plan, current))
                                        : Optional.empty()));
    }

    /** Returns true if a template was relabelled to another policy, which is a direct edit. */
    private boolean choseItsPolicy(Placement current, Plan plan) {
        Passed last = lastPassed.get(current.key());
        return last != null
                && current.status().hold().isEmpty()
                && !last.labels().equals(plan.workload().labels())
                && !current.spec().policy().equals(plan.policy().display());
    }

    /** Returns empty if no edit explains the loss. */
    private Optional<Trigger> triggerOf(
            Placement current, PlacementPolicy policy, Workload workload, PlannedLoss loss) {
        if (recorded(current).isPresent()) {
            return recorded(current).map(PendingRemoval::trigger);
        }
        Passed last = lastPassed.get(current.key());
        EditVersion version = cache.editVersion(policy);
        if (!current.spec().policy().equals(policy.display())
                || (last != null && last.version().policy() != version.policy())) {
            return Optional.of(Trigger.PolicyEdit);
        }
        if (last != null && last.version().members() != version.members()) {
            return Optional.of(Trigger.MemberEdit);
        }
        // The edit came before this term, or the replicas had no other place until now.
        if (!loss.members().stream().map(cache.members()::get).allMatch(policy.spec()::allows)) {
            boolean mayBeRelabelled =
                    last == null && policy.spec().clusterAffinity().labelSelector().isPresent();
            return Optional.of(mayBeRelabelled ? Trigger.MemberEdit : Trigger.PolicyEdit);
        }
        boolean mayBeEdited =
                last == null || !last.overriddenReplicas().equals(overriddenReplicas(workload));
        return Optional.of(Trigger.OtherEdit)
                .filter(_ -> mayBeEdited && loss.stoppedReplicas() > 0);
    }

    private static Map<ClusterName, Integer> overriddenReplicas(Workload workload) {
        return Map.copyOf(
                Maps.filterValues(
                        Maps.transformValues(workload.overridden(), MemberDemand::replicas),
                        count -> count != workload.replicas()));
    }

    /**
     * A policy for one named object with {@code evictUnmatched} is what a KubeFed placement
     * becomes.
     */
    private boolean isIndirect(Trigger trigger, Placement current, PlacementPolicy policy) {
        List<ResourceSelector> selectors = policy.spec().resourceSelectors();
        boolean namesOne = selectors.size() == 1 && selectors.getFirst().name().isPresent();
        // Scaling during a hold already writes the new policy into the Placement.
        boolean takesOver =
                recorded(current).isPresent()
                        || !current.policyKey()
                                .map(FormerPolicy::originOf)
                                .equals(Optional.of(policy.key()));
        return cache.placesSeveral(policy)
                || switch (trigger) {
                    case MemberEdit, OtherEdit -> !(namesOne && policy.spec().evictUnmatched());
                    case PolicyEdit -> !namesOne && takesOver;
                };
    }

    /** A removal that reaches further members needs a new approval. */
    private PendingRemoval removalOf(
            Placement current, Trigger trigger, PlacementPolicy policy, PlannedLoss loss) {
        Revision revision =
                recorded(current)
                        .filter(old -> old.members().containsAll(loss.members()))
                        .map(PendingRemoval::revision)
                        .orElse(cache.revision());
        return new PendingRemoval(
                trigger, policy.display(), loss.members(), loss.stoppedReplicas(), revision);
    }

    private Optional<PlacementHold> holdFor(
            Placement current, PlacementPolicy policy, PendingRemoval removal, Instant now) {
        Instant until = track(current.key(), removal, cache.editVersion(policy), now);
        boolean hasAsked = current.isHeld(Reason.RemovalNeedsApproval);
        if (!hasAsked && now.isBefore(until)) {
            timers.wakeAt(current.key(), until);
            return Optional.of(new PlacementHold(Reason.RemovalDelayed, removal));
        }
        boolean isLarge =
                hasAsked
                        || stoppedReplicas.getOrDefault(Edit.of(removal), 0L)
                                > PlacementHold.MAX_UNAPPROVED_REPLICAS;
        return isLarge && !removal.isApprovedBy(cache.get(policy.key()).orElseThrow().content())
                ? Optional.of(new PlacementHold(Reason.RemovalNeedsApproval, removal))
                : Optional.empty();
    }

    /** Returns the end of the delay, which each further edit postpones. */
    private Instant track(
            ResourceKey key, PendingRemoval removal, EditVersion version, Instant now) {
        Optional<Waiting> before = Optional.ofNullable(waiting.get(key));
        Instant since = before.map(Waiting::since).orElse(now);
        Instant until =
                before.filter(old -> old.version().equals(version))
                        .map(Waiting::until)
                        .orElse(PlacementHold.endOfDelay(since, now));
        stopWaiting(key);
        waiting.put(key, new Waiting(removal, version, since, until));
        stoppedReplicas.merge(Edit.of(removal), (long) removal.stoppedReplicas(), Long::sum);
        return until;
    }

    private void stopWaiting(ResourceKey key) {
        Waiting ended = waiting.remove(key);
        if (ended != null) {
            long stopped = ended.removal().stoppedReplicas();
            stoppedReplicas.computeIfPresent(
                    Edit.of(ended.removal()),
                    (_, total) -> total == stopped ? null : total - stopped);
        }
    }

    private static Optional<PendingRemoval> recorded(Placement placement) {
        return placement.status().hold().map(PlacementHold::removal);
    }
}
