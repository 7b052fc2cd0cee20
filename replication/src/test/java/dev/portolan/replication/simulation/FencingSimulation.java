package dev.portolan.replication.simulation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.simulation.VirtualTime;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.replication.agent.SimulatedAgent;
import dev.portolan.replication.lease.VolumeLease;
import dev.portolan.replication.view.ApplicationView.ObservedLease;

import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * A deterministic simulation of the fencing protocol, which lets only one member cluster at a time
 * write a replicated volume. Runs the real reconciler and the agents' real fencing logic on one
 * thread in virtual time; one seed determines every choice.
 *
 * <p>Injected faults: overlapping leaders, lost and delayed messages, partitioned, paused and
 * restarted members, clock drift, and restores of the control cluster from a backup.
 */
final class FencingSimulation implements SimulatedAgent.Environment {
    private static final List<String> MEMBER_NAMES = List.of("a", "b", "c");

    /** A restore is assumed to take longer than a lease plus the clock drift. */
    private static final long MIN_RESTORE_MILLIS = 4_000;

    private final Random random;

    /** The virtual clock, in milliseconds. */
    private final VirtualTime time = new VirtualTime();

    private final SimulatedControlState control = new SimulatedControlState();
    private final SimulatedAgentFleet members = new SimulatedAgentFleet(this);
    private final SimulatedLeaders leaders;
    private final WriteHistory history;
    private final boolean withRestores;
    private boolean faultsEnabled = true;

    /**
     * @param withRestores whether to also destroy and restore the control cluster at random
     */
    FencingSimulation(long seed, boolean withRestores) {
        this.withRestores = withRestores;
        random = new Random(seed);
        history = new WriteHistory(seed);
        leaders = new SimulatedLeaders(this, control, members, history);
        for (String name : MEMBER_NAMES) {
            var member = new ClusterName(name);
            SimulatedAgent agent = members.join(member, 0.995 + random.nextDouble() * 0.01);
            every(40 + random.nextInt(30), agent::write);
            every(80 + random.nextInt(60), agent::tick);
            every(SimulatedAgentFleet.PROBE_INTERVAL_MILLIS, () -> members.probe(member));
        }
        leaders.elect(1);
        every(1, () -> history.recordOpenGates(time.now(), members.writableMembers()), 37);
    }

    /** Runs with faults, then without, so that the group can fail back to the preferred member. */
    void run(long faultyMillis, long faultFreeMillis) {
        schedule(400, this::injectFault);
        time.advance(faultyMillis);
        faultsEnabled = false;
        members.heal();
        time.advance(faultFreeMillis);
    }

    WriteHistory history() {
        return history;
    }

    ProtectedApplication.Status status() {
        return control.status();
    }

    int grantCount() {
        return leaders.grantCount();
    }

    private void injectFault() {
        if (!faultsEnabled) {
            return;
        }
        var member = new ClusterName(MEMBER_NAMES.get(random.nextInt(MEMBER_NAMES.size())));
        SimulatedAgent agent = members.agent(member);
        int durationMillis = 300 + random.nextInt(9_000);
        switch (random.nextInt(withRestores ? 6 : 4)) {
            case 4 -> control.backUp();
            case 5 -> destroyAndRestoreControl();
            case 0 -> {
                members.partition(member);
                schedule(durationMillis, () -> members.reconnect(member));
            }
            case 1 -> {
                agent.pause();
                schedule(durationMillis, agent::resume);
            }
            case 2 -> agent.restart();
            default -> leaders.elect(1);
        }
        schedule(500 + random.nextInt(4_000), this::injectFault);
    }

    private void destroyAndRestoreControl() {
        if (control.destroy()) {
            schedule(
                    MIN_RESTORE_MILLIS + random.nextInt(4_000),
                    () -> {
                        control.restore();
                        leaders.elect(1000);
                    });
        }
    }

    private void every(long periodMillis, Runnable action) {
        every(periodMillis, action, periodMillis);
    }

    private void every(long initialDelayMillis, Runnable action, long periodMillis) {
        schedule(
                initialDelayMillis,
                () -> {
                    action.run();
                    every(periodMillis, action, periodMillis);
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
    public Random random() {
        return random;
    }

    @Override
    public void schedule(long delayMillis, Runnable action) {
        time.scheduleAfter(delayMillis, action);
    }

    @Override
    public boolean reachesControl(ClusterName member) {
        return !control.isDestroyed() && members.deliversMessage(member);
    }

    @Override
    public Optional<ObservedLease> lease() {
        return control.lease();
    }

    @Override
    public boolean renew(VolumeLease renewed, Revision expected) {
        return control.compareAndSetLease(renewed, Optional.of(expected));
    }

    @Override
    public Optional<SimulatedAgent> peer(ClusterName from, ClusterName to) {
        return !members.isPartitioned(from) && members.deliversMessage(to)
                ? Optional.of(members.agent(to))
                : Optional.empty();
    }

    @Override
    public void onWrite(ClusterName member, long epoch, int value) {
        history.recordWrite(time.now(), member, epoch, value);
    }

    @Override
    public void onPromotion(ClusterName member, long epoch, List<Integer> content) {
        history.recordPromotion(member, epoch, content);
    }
}
