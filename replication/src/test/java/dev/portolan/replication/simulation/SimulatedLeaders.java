package dev.portolan.replication.simulation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.EpochStore.Raised;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.agent.SimulatedAgent;
import dev.portolan.replication.controller.ReplicationReconciler;
import dev.portolan.replication.recovery.ReconcileTime;
import dev.portolan.replication.recovery.ReplicationEffect;
import dev.portolan.replication.view.ApplicationView.GroupView;
import dev.portolan.replication.view.ApplicationView.ObservedLease;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The current and deposed leaders of {@link FencingSimulation}. Each runs {@link
 * ReplicationReconciler} and executes the effects with random delays, so that leaders interleave.
 */
final class SimulatedLeaders {
    private static final long RECONCILE_INTERVAL_MILLIS = 300;

    private final SimulatedAgent.Environment environment;
    private final SimulatedControlState control;
    private final SimulatedAgentFleet members;
    private final WriteHistory history;
    private final ReplicationReconciler reconciler =
            new ReplicationReconciler(
                    new ReplicationOptions(
                            Duration.ofMillis(200),
                            Duration.ofMillis(RECONCILE_INTERVAL_MILLIS),
                            Duration.ofSeconds(1),
                            Duration.ofSeconds(1),
                            Duration.ofSeconds(4),
                            Duration.ofSeconds(1),
                            Duration.ofSeconds(3)));
    private final Map<ClusterName, Long> termSeen = new HashMap<>();
    private long term;
    private int grantCount;
    private boolean hasQuorum = true;

    SimulatedLeaders(
            SimulatedAgent.Environment environment,
            SimulatedControlState control,
            SimulatedAgentFleet members,
            WriteHistory history) {
        this.environment = environment;
        this.control = control;
        this.members = members;
        this.history = history;
    }

    /** Returns the number of grants committed. Each appoints a member as the volume's writer. */
    int grantCount() {
        return grantCount;
    }

    void setQuorum(boolean available) {
        hasQuorum = available;
    }

    /**
     * Starts a new term and, unless the control cluster is destroyed, its leader.
     *
     * @param termIncrement the amount to add to the term
     */
    void elect(int termIncrement) {
        term += termIncrement;
        if (!control.isDestroyed()) {
            lead(term, ReplicationReconciler.State.INITIAL);
        }
    }

    /**
     * Reconciles once and schedules the next run. A deposed leader keeps running for a random time.
     */
    private void lead(long leaderTerm, ReplicationReconciler.State state) {
        if (leaderTerm < term && environment.random().nextInt(4) == 0) {
            return; // The leader notices that it was deposed.
        }
        Optional<ObservedLease> lease = control.lease();
        Map<ClusterName, VolumeGroup> volumeGroups = new HashMap<>();
        Set<ClusterName> reachable = new HashSet<>();
        // After a restore from backup, even members that are not ready may know of a newer writer.
        boolean queriesAll =
                lease.isEmpty() && control.grant().filter(Grant::isRestored).isPresent();
        for (ClusterName member : members.names()) {
            if ((queriesAll || members.isReady(member)) && members.answersControl(member)) {
                reachable.add(member);
                members.agent(member)
                        .volumeGroup()
                        .ifPresent(object -> volumeGroups.put(member, object));
            }
        }
        // As in ApplicationViewReader, the grant is read last. That read fails without a quorum.
        scheduleInControlCluster(
                environment.random().nextInt(100),
                () -> {
                    if (hasQuorum) {
                        reconcile(
                                leaderTerm,
                                state,
                                new GroupView(
                                        FencingFixture.GROUP,
                                        FencingFixture.CLAIMS,
                                        control.grant(),
                                        lease,
                                        reachable,
                                        volumeGroups));
                    } else {
                        scheduleInControlCluster(
                                RECONCILE_INTERVAL_MILLIS, () -> lead(leaderTerm, state));
                    }
                });
    }

    private void reconcile(long leaderTerm, ReplicationReconciler.State state, GroupView group) {
        ReplicationReconciler.Result result =
                reconciler.reconcile(
                        state,
                        FencingFixture.view(
                                control.policy(),
                                control.status(),
                                members.clusters(),
                                group,
                                Optional.empty()),
                        new ReconcileTime(
                                FencingFixture.START.plusMillis(environment.nowMillis()),
                                Duration.ofMillis(environment.nowMillis())),
                        new Term(leaderTerm));
        long delayMillis = environment.random().nextInt(200);
        execute(result.effects(), 0, leaderTerm, delayMillis);
        scheduleInControlCluster(
                RECONCILE_INTERVAL_MILLIS + delayMillis + environment.random().nextInt(100),
                () -> lead(leaderTerm, result.state()));
    }

    /** Schedules an action that is dropped if the control cluster is destroyed first. */
    private void scheduleInControlCluster(long delayMillis, Runnable action) {
        int incarnation = control.incarnation();
        environment.schedule(
                delayMillis,
                () -> {
                    if (incarnation == control.incarnation()) {
                        action.run();
                    }
                });
    }

    private void execute(
            List<ReplicationEffect> effects, int index, long leaderTerm, long delayMillis) {
        if (index == effects.size()) {
            return;
        }
        Runnable continuation =
                () -> execute(effects, index + 1, leaderTerm, environment.random().nextInt(60));
        switch (effects.get(index)) {
            case ReplicationEffect.RaiseEpoch raise ->
                    scheduleInControlCluster(
                            delayMillis, () -> raise(raise, leaderTerm, continuation));
            case ReplicationEffect.UpdateLease update ->
                    scheduleInControlCluster(
                            delayMillis,
                            () -> {
                                if (control.compareAndSetLease(update.lease(), update.expected())) {
                                    continuation.run();
                                }
                            });
            case ReplicationEffect.ApplySpec apply -> {
                // A request that timed out may still be delivered later.
                long extraDelayMillis =
                        !environment.isFaultFree() && environment.random().nextInt(12) == 0
                                ? environment.random().nextInt(4_000)
                                : 0;
                if (members.delivers(SimulatedAgentFleet.CONTROL, apply.member())) {
                    environment.schedule(
                            delayMillis + extraDelayMillis, () -> deliver(apply, leaderTerm));
                }
                scheduleInControlCluster(delayMillis, continuation);
            }
            case ReplicationEffect.WriteCredentials _ ->
                    throw new AssertionError("the policy has no backups");
            case ReplicationEffect.UpdateStatus update -> {
                if (leaderTerm == term) {
                    control.updateStatus(update.status());
                }
                continuation.run();
            }
            case ReplicationEffect.RecordEvent event -> continuation.run();
        }
    }

    private void raise(ReplicationEffect.RaiseEpoch raise, long leaderTerm, Runnable continuation) {
        if (control.raise(raise, new Term(leaderTerm)) instanceof Raised(Grant grant)) {
            grantCount++;
            history.recordGrant(grant);
            continuation.run();
        }
    }

    private void deliver(ReplicationEffect.ApplySpec apply, long leaderTerm) {
        ClusterName member = apply.member();
        if (members.agent(member).isApiServerUp()
                && leaderTerm >= termSeen.getOrDefault(member, 0L)) {
            termSeen.put(member, leaderTerm);
            members.agent(member).applySpec(apply.spec());
        }
    }
}
