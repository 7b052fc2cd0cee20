package dev.portolan.replication;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.simulation.VirtualTime;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.replication.ApplicationView.SeenLease;
import dev.portolan.replication.agent.SimulatedAgent;
import dev.portolan.replication.lease.VolumeLease;

import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * A deterministic simulation of the fencing protocol. Runs the real reconciler and the agents' real fencing logic on one thread in virtual time; one seed determines every choice.
 * 
 * <p>Injected faults: overlapping leaders, lost and delayed messages, partitioned, paused and restarted members, clock drift, and restores of the control cluster from a backup.
 */
final class FencingSimulation implements SimulatedAgent.World {
    private static final List<String> NAMES = List.of("a", "b", "c");

    /**
 * A restore is assumed to take longer than a lease plus the clock drift.
 */
    private static final long RESTORING = 4_000;

    private final Random random;

    /**
 * The virtual clock, in milliseconds.
 */
    private final VirtualTime time = new VirtualTime();

    private final SimulatedControl control = new SimulatedControl();
    private final SimulatedMembers members = new SimulatedMembers(this);
    private final SimulatedLeaders leaders;
    private final WriteHistory history;
    private final boolean restores;
    private boolean faults = true;

    /**
 * @param restores whether to also destroy and restore the control cluster at random
 */
    FencingSimulation(long seed, boolean restores) {
        this.restores = restores;
        random = new Random(seed);
        history = new WriteHistory(seed);
        leaders = new SimulatedLeaders(this, control, members, history);
        for (String name : NAMES) {
            var member = new ClusterName(name);
            SimulatedAgent agent = members.join(member, 0.995 + random.nextDouble() * 0.01);
            every(40 + random.nextInt(30), agent::write);
            every(80 + random.nextInt(60), agent::tick);
            every(SimulatedMembers.OBSERVED_EVERY, () -> members.observe(member));
        }
        leaders.elect(1);
        every(1, () -> history.open(time.now(), members.open()), 37);
    }

    /**
 * Runs with faults, then without, so that the group can fail back to the preferred member.
 */
    void run(long faultyMillis, long calmMillis) {
        at(400, this::fault);
        time.pass(faultyMillis);
        faults = false;
        members.heal();
        time.pass(calmMillis);
    }

    WriteHistory history() {
        return history;
    }

    ProtectedApplication.Status status() {
        return control.status();
    }

    int moves() {
        return leaders.moves();
    }

    private void fault() {
        if (!faults) {
            return;
        }
        var member = new ClusterName(NAMES.get(random.nextInt(NAMES.size())));
        SimulatedAgent agent = members.agent(member);
        int length = 300 + random.nextInt(9_000);
        switch (random.nextInt(restores ? 6 : 4)) {
            case 4 -> control.backUp();
            case 5 -> loseControl();
            case 0 -> {
                members.cutOff(member);
                at(length, () -> members.reconnect(member));
            }
            case 1 -> {
                agent.pause();
                at(length, agent::resume);
            }
            case 2 -> agent.restart();
            default -> leaders.elect(1);
        }
        at(500 + random.nextInt(4_000), this::fault);
    }

    private void loseControl() {
        if (control.lose()) {
            at(
                    RESTORING + random.nextInt(4_000),
                    () -> {
                        control.restore();
                        leaders.elect(1000);
                    });
        }
    }

    private void every(long period, Runnable action) {
        every(period, action, period);
    }

    private void every(long first, Runnable action, long period) {
        at(
                first,
                () -> {
                    action.run();
                    every(period, action, period);
                });
    }

    // The environment of the simulated agents.

    @Override
    public long now() {
        return time.now();
    }

    @Override
    public boolean isCalm() {
        return !faults;
    }

    @Override
    public Random random() {
        return random;
    }

    @Override
    public void at(long delay, Runnable action) {
        time.in(delay, action);
    }

    @Override
    public boolean reachesControl(ClusterName member) {
        return !control.isLost() && members.isReached(member);
    }

    @Override
    public Optional<SeenLease> lease() {
        return control.lease();
    }

    @Override
    public boolean renew(VolumeLease renewed, Revision expected) {
        return control.store(renewed, Optional.of(expected));
    }

    @Override
    public Optional<SimulatedAgent> peer(ClusterName from, ClusterName to) {
        return !members.isCutOff(from) && members.isReached(to)
                ? Optional.of(members.agent(to))
                : Optional.empty();
    }

    @Override
    public void wrote(ClusterName member, long epoch, int value) {
        history.wrote(time.now(), member, epoch, value);
    }

    @Override
    public void promoted(ClusterName member, long epoch, List<Integer> content) {
        history.promoted(member, epoch, content);
    }
}
