package dev.portolan.replication;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.volume.EpochBook.Grant;
import dev.portolan.model.volume.EpochBook.Raised;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ApplicationView.GroupView;
import dev.portolan.replication.agent.SimulatedAgent;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The current and deposed leaders of {@link FencingSimulation}. Each runs {@link ReplicationStep} and executes the effects with random delays, so that leaders interleave.
 */
final class SimulatedLeaders {
    private static final long LOOK = 300;

    private final SimulatedAgent.World world;
    private final SimulatedControl control;
    private final SimulatedMembers members;
    private final WriteHistory history;
    private final ReplicationStep step =
            new ReplicationStep(
                    new ReplicationOptions(
                            Duration.ofMillis(200),
                            Duration.ofMillis(LOOK),
                            Duration.ofSeconds(1),
                            Duration.ofSeconds(1),
                            Duration.ofSeconds(4),
                            Duration.ofSeconds(1),
                            Duration.ofSeconds(20)));
    private final Map<ClusterName, Long> termSeen = new HashMap<>();
    private long term;
    private int moves;

    SimulatedLeaders(
            SimulatedAgent.World world,
            SimulatedControl control,
            SimulatedMembers members,
            WriteHistory history) {
        this.world = world;
        this.control = control;
        this.members = members;
        this.history = history;
    }

    /**
 * Returns the number of grants committed.
 */
    int moves() {
        return moves;
    }

    /**
 * Starts a new term and, unless the control cluster is destroyed, its leader.
 * @param terms the amount to add to the term
 */
    void elect(int terms) {
        term += terms;
        if (!control.isLost()) {
            lead(term, ReplicationStep.State.NEW);
        }
    }

    /**
 * Reconciles once and schedules the next run. A deposed leader keeps running for a random time.
 */
    private void lead(long myTerm, ReplicationStep.State state) {
        if (myTerm < term && world.random().nextInt(4) == 0) {
            return; // The leader notices that it was deposed.
        }
        ReplicationStep.Next next =
                step.step(
                        state,
                        view(),
                        new Moment(
                                FencingScene.START.plusMillis(world.now()),
                                Duration.ofMillis(world.now())),
                        new Term(myTerm));
        long delay = world.random().nextInt(200);
        carryOut(next.effects(), 0, myTerm, delay);
        within(LOOK + delay + world.random().nextInt(100), () -> lead(myTerm, next.state()));
    }

    private ApplicationView view() {
        Map<ClusterName, VolumeGroup> parts = new HashMap<>();
        Set<ClusterName> reachable = new HashSet<>();
        for (ClusterName member : members.names()) {
            boolean asked = members.isReady(member) || isEverybodyAsked();
            if (asked && members.isReached(member)) {
                reachable.add(member);
                members.agent(member).object().ifPresent(object -> parts.put(member, object));
            }
        }
        return FencingScene.view(
                control.status(),
                members.clusters(),
                new GroupView(
                        FencingScene.GROUP,
                        FencingScene.CLAIMS,
                        control.grant(),
                        control.lease(),
                        reachable,
                        parts));
    }

    private boolean isEverybodyAsked() {
        return control.lease().isEmpty() && control.grant().filter(Grant::isRestored).isPresent();
    }

    /**
 * Schedules an action that is dropped if the control cluster is destroyed first.
 */
    private void within(long delay, Runnable action) {
        int era = control.era();
        world.at(
                delay,
                () -> {
                    if (era == control.era()) {
                        action.run();
                    }
                });
    }

    private void carryOut(List<Effect> effects, int index, long myTerm, long delay) {
        if (index == effects.size()) {
            return;
        }
        Runnable rest = () -> carryOut(effects, index + 1, myTerm, world.random().nextInt(60));
        switch (effects.get(index)) {
            case Effect.Raise raise -> within(delay, () -> raise(raise, myTerm, rest));
            case Effect.Seal seal ->
                    within(
                            delay,
                            () -> {
                                if (control.store(seal.lease(), seal.expected())) {
                                    rest.run();
                                }
                            });
            case Effect.Order order -> {
                // A request that timed out may still be delivered later.
                long late = world.random().nextInt(12) == 0 ? world.random().nextInt(4_000) : 0;
                if (!members.isMessageLost()) {
                    world.at(delay + late, () -> deliver(order, myTerm));
                }
                within(delay, rest);
            }
            case Effect.Report report -> {
                if (myTerm == term) {
                    control.report(report.status());
                }
                rest.run();
            }
            case Effect.Tell tell -> rest.run();
        }
    }

    private void raise(Effect.Raise raise, long myTerm, Runnable rest) {
        if (control.raise(raise, new Term(myTerm)) instanceof Raised(Grant grant)) {
            moves++;
            history.granted(grant);
            rest.run();
        }
    }

    private void deliver(Effect.Order order, long myTerm) {
        ClusterName member = order.member();
        if (!members.isCutOff(member) && myTerm >= termSeen.getOrDefault(member, 0L)) {
            termSeen.put(member, myTerm);
            members.agent(member).order(order.spec());
        }
    }
}
