package dev.portolan.replication.simulation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.simulation.VirtualTime;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.agent.SimulatedAgent;
import dev.portolan.replication.simulation.SimulatedAgentFleet.Link;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A deterministic simulation of the fencing protocol, which lets only one member cluster at a time
 * write a replicated volume. Runs the real reconciler and the agents' real fencing logic on one
 * thread in virtual time; one seed determines every choice.
 *
 * <p>A schedule has two to five members and three parts. First come random {@link Fault}s, lost and
 * delayed messages, and clock drift. Then the group must fail back to its preferred member. Finally
 * the control cluster loses its quorum, and the primary must keep writing.
 */
public final class FencingSimulation implements SimulatedAgent.Environment {
    private static final long SNAPSHOT_INTERVAL_MILLIS = 700;
    private static final List<ClusterName> NAMES =
            Stream.of("a", "b", "c", "d", "e").map(ClusterName::new).toList();
    private static final ClusterName PREFERRED = NAMES.getFirst();
    private static final int[] LEASE_SECONDS = {2, 2, 3, 6};
    private static final List<Fault> FAULTS = List.of(Fault.values());
    private static final long FAULTY_MILLIS = 24_000;
    private static final long MAX_RECOVERY_MILLIS = 90_000;

    /** Longer than any delay of a message. */
    private static final long QUIET_MILLIS = 5_000;

    private enum Fault {
        ISOLATION,
        /** The member and a random few others are cut off from the control cluster and the rest. */
        SPLIT,
        /** A split while new lease terms may be on their way. */
        POLICY_CHANGE_THEN_SPLIT,
        RANDOM_LINKS_CUT,
        MACHINE_PAUSED,
        AGENT_KILLED,
        AGENT_RESTARTED,
        API_SERVER_DOWN,
        LEADER_CHANGE,
        CONTROL_OUTAGE,
        POLICY_CHANGE,
        BACKUP,
        RESTORE
    }

    /**
     * The result of one schedule.
     *
     * @param violations the broken invariants; empty if the schedule passed
     * @param grants the number of times that a primary was appointed
     * @param reasons the reasons of the grants
     */
    public record Outcome(List<String> violations, int grants, int writes, List<String> reasons) {}

    private final RandomGenerator random;

    /** The virtual clock, in milliseconds. */
    private final VirtualTime time = new VirtualTime();

    private final SimulatedAgentFleet members = new SimulatedAgentFleet(this);
    private final List<ClusterName> names;
    private final SimulatedControlState control;
    private final SimulatedLeaders leaders;
    private final WriteHistory history;
    private boolean faultsEnabled = true;
    private boolean brokeTarget;

    private FencingSimulation(long seed) {
        random = new SplittableRandom(seed);
        history = new WriteHistory(seed);
        names = NAMES.subList(0, random.nextInt(2, NAMES.size() + 1));
        control = new SimulatedControlState(randomPolicy());
        leaders = new SimulatedLeaders(this, control, members, history);
        for (ClusterName member : names) {
            SimulatedAgent agent = members.join(member, 0.995 + random.nextDouble() * 0.01);
            every(150 + random.nextInt(100), agent::tick);
        }
        every(SimulatedAgentFleet.PROBE_INTERVAL_MILLIS, members::probe);
        leaders.elect(1);
    }

    /** Runs the schedule of one seed. Different threads may run different schedules. */
    public static Outcome run(long seed) {
        return new FencingSimulation(seed).runSchedule();
    }

    /**
     * Like {@link #run}, while an operator also deletes claims, breaks the members' storage, and
     * kills the agent of a move's target.
     */
    public static Outcome runWithMistakes(long seed) {
        var simulation = new FencingSimulation(seed);
        simulation.schedule(3_000, simulation::makeMistake);
        if (simulation.random.nextInt(4) == 0) {
            simulation.every(300, simulation::breakTargetOfFailback);
        }
        return simulation.runSchedule();
    }

    private Outcome runSchedule() {
        runWithFaults();
        if (recover()) {
            runWithoutControlCluster();
        }
        return new Outcome(
                history.violations(),
                leaders.grantCount(),
                history.writeCount(),
                history.reasons());
    }

    private void makeMistake() {
        if (!faultsEnabled) {
            return;
        }
        if (random.nextBoolean()) {
            // Without a snapshot, there is no last good copy to keep.
            control.grant()
                    .map(grant -> members.agent(grant.primary()))
                    .filter(agent -> !agent.hasNoSnapshot())
                    .ifPresent(SimulatedAgent::replaceVolume);
        } else {
            SimulatedAgent agent =
                    members.agent(
                            random.nextBoolean()
                                    ? PREFERRED
                                    : names.get(random.nextInt(names.size())));
            agent.setRestoresFail(true);
            schedule(random.nextInt(15_000), () -> agent.setRestoresFail(false));
        }
        schedule(1_000 + random.nextInt(8_000), this::makeMistake);
    }

    private void breakTargetOfFailback() {
        SimulatedAgent target = members.agent(PREFERRED);
        boolean unconfirmed =
                control.grant()
                        .filter(grant -> grant.cause() instanceof GrantCause.Failback)
                        .flatMap(grant ->
                                target.volumeGroup()
                                        .filter(group ->
                                                group.status().epochSeen().compareTo(grant.epoch())
                                                        < 0))
                        .isPresent();
        // Most failbacks come after the faults. The damage ends around the time of the reversal.
        if (!unconfirmed || brokeTarget) {
            return;
        }
        brokeTarget = true;
        if (random.nextBoolean()) {
            target.pause(true);
        } else {
            target.setRestoresFail(true);
        }
        schedule(
                random.nextInt(7_000),
                () -> {
                    target.setRestoresFail(false);
                    target.restart();
                    target.resume();
                });
    }

    private void runWithFaults() {
        schedule(400 + random.nextInt(6_000), this::injectFault);
        time.advance(FAULTY_MILLIS);
        faultsEnabled = false;
        members.heal();
        leaders.setQuorum(true);
    }

    private boolean recover() {
        time.advance(QUIET_MILLIS);
        while (!isRecovered()) {
            if (time.now() > FAULTY_MILLIS + MAX_RECOVERY_MILLIS) {
                history.addViolation(
                        time.now(),
                        "no recovery after the faults ended: "
                                + control.status().phase()
                                + ", "
                                + control.status().reason());
                return false;
            }
            // A failback that had to turn back waits for a person.
            ProtectedApplication.Status status = control.status();
            control.updateStatus(
                    status.withRecoveries(
                            status.recovery(), status.lastRecovery(), Optional.empty()));
            time.advance(500);
        }
        return true;
    }

    private boolean isRecovered() {
        SimulatedAgent preferred = members.agent(PREFERRED);
        Optional<LeaseTerms> newest =
                control.lease()
                        .filter(observed -> !observed.lease().entries().isEmpty())
                        .map(observed -> observed.lease().entries().getLast().terms());
        return control.status().phase().equals("Protected")
                && control.status().primary().equals(Optional.of(PREFERRED))
                && preferred.isWritable()
                && preferred.terms().filter(terms -> !terms.witnesses().isEmpty()).isPresent()
                && preferred.terms().equals(newest);
    }

    /**
     * Checks that the witnesses alone keep the lease alive, also without the primary's API server.
     */
    private void runWithoutControlCluster() {
        SimulatedAgent primary = members.agent(PREFERRED);
        leaders.setQuorum(false);
        primary.setApiServerUp(random.nextBoolean());
        long endMillis = time.now() + primary.terms().orElseThrow().duration().toMillis() + 2_000;
        while (time.now() < endMillis) {
            time.advance(50);
            if (!primary.isWritable()) {
                history.addViolation(
                        time.now(), "the primary stopped during an outage of the control cluster");
                return;
            }
        }
    }

    private void injectFault() {
        if (!faultsEnabled) {
            return;
        }
        // Most of the faults hit the primary, where they matter most.
        ClusterName member =
                control.grant()
                        .filter(_ -> random.nextInt(3) > 0)
                        .map(Grant::primary)
                        .orElse(names.get(random.nextInt(names.size())));
        SimulatedAgent agent = members.agent(member);
        switch (FAULTS.get(random.nextInt(FAULTS.size()))) {
            case ISOLATION -> cut(members.linksOf(member));
            case SPLIT -> split(member);
            case POLICY_CHANGE_THEN_SPLIT -> {
                control.setPolicy(randomPolicy());
                schedule(random.nextInt(1_000), () -> split(member));
            }
            case RANDOM_LINKS_CUT ->
                    cut(
                            Stream.of(member, SimulatedAgentFleet.CONTROL)
                                    .flatMap(cluster -> members.linksOf(cluster).stream())
                                    .filter(_ -> random.nextInt(4) == 0)
                                    .toList());
            case MACHINE_PAUSED -> temporarily(() -> agent.pause(false), agent::resume);
            case AGENT_KILLED ->
                    temporarily(
                            () -> agent.pause(true),
                            () -> {
                                agent.restart();
                                agent.resume();
                            });
            case AGENT_RESTARTED -> agent.restart();
            case API_SERVER_DOWN ->
                    temporarily(
                            () -> agent.setApiServerUp(false), () -> agent.setApiServerUp(true));
            case LEADER_CHANGE -> leaders.elect(1);
            case CONTROL_OUTAGE ->
                    temporarily(() -> leaders.setQuorum(false), () -> leaders.setQuorum(true));
            case POLICY_CHANGE -> control.setPolicy(randomPolicy());
            case BACKUP -> control.backUp();
            case RESTORE -> destroyAndRestoreControl();
        }
        schedule(100 + random.nextInt(5_000), this::injectFault);
    }

    private void split(ClusterName member) {
        List<ClusterName> side =
                names.stream()
                        .filter(name -> name.equals(member) || random.nextInt(3) == 0)
                        .toList();
        if (faultsEnabled) {
            cut(
                    side.stream()
                            .flatMap(name -> members.linksOf(name).stream())
                            .filter(link -> side.contains(link.from()) != side.contains(link.to()))
                            .toList());
        }
    }

    private void cut(List<Link> links) {
        temporarily(() -> members.cut(links), () -> members.repair(links));
    }

    private void temporarily(Runnable start, Runnable end) {
        start.run();
        schedule(
                300 + random.nextInt(15_000),
                () -> {
                    if (faultsEnabled) {
                        end.run();
                    }
                });
    }

    private ReplicationPolicy randomPolicy() {
        return FencingFixture.policy(
                random.nextInt(1, Math.min(4, names.size())),
                LEASE_SECONDS[random.nextInt(LEASE_SECONDS.length)]);
    }

    /**
     * Restores at any speed, so that requests of the lost control cluster may still be in flight.
     */
    private void destroyAndRestoreControl() {
        if (control.destroy()) {
            schedule(
                    random.nextInt(2_000),
                    () -> {
                        control.restore();
                        leaders.elect(1000);
                    });
        }
    }

    private void every(long periodMillis, Runnable action) {
        schedule(
                periodMillis,
                () -> {
                    action.run();
                    every(periodMillis, action);
                });
    }

    // The environment of the simulated agents.

    @Override
    public long nowMillis() {
        return time.now();
    }

    @Override
    public boolean isFaultFree() {
        return !faultsEnabled;
    }

    @Override
    public long snapshotIntervalMillis(VolumeGroup.Spec spec) {
        return SNAPSHOT_INTERVAL_MILLIS;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public void schedule(long delayMillis, Runnable action) {
        time.scheduleAfter(delayMillis, action);
    }

    @Override
    public void send(ClusterName from, ClusterName to, Consumer<SimulatedAgent> delivery) {
        if (members.delivers(from, to)) {
            boolean slow = faultsEnabled && random.nextInt(10) == 0;
            schedule(
                    10 + random.nextInt(slow ? 3_000 : 120),
                    () -> delivery.accept(members.agent(to)));
        }
    }

    @Override
    public void checkGates() {
        history.recordOpenGates(time.now(), members.writableMembers());
    }

    @Override
    public void onWrite(ClusterName member, long epoch, int value) {
        history.recordWrite(time.now(), member, epoch, value);
    }

    @Override
    public void onSnapshot(Generation number, int writes) {
        history.recordSnapshot(number, writes);
    }

    @Override
    public void onPromotion(ClusterName member, long epoch, List<Integer> content) {
        history.recordPromotion(time.now(), member, epoch, content);
    }
}
