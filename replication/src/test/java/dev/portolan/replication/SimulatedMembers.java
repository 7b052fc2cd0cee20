package dev.portolan.replication;

import static dev.portolan.model.fixture.ClusterFixture.aCluster;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.replication.agent.SimulatedAgent;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The member clusters of {@link FencingSimulation}: their agents, the network between them, and their readiness as seen by the control cluster.
 */
final class SimulatedMembers {
    static final long OBSERVED_EVERY = 250;

    private static final long LOST_AFTER = 1500;

    private final SimulatedAgent.World world;
    private final Map<ClusterName, SimulatedAgent> agents = new LinkedHashMap<>();
    private final Map<ClusterName, Boolean> ready = new HashMap<>();
    private final Map<ClusterName, Long> readySince = new HashMap<>();
    private final Map<ClusterName, Long> silences = new HashMap<>();
    private final Set<ClusterName> cutOff = new HashSet<>();

    SimulatedMembers(SimulatedAgent.World world) {
        this.world = world;
    }

    /**
 * Adds a member that has been ready for ten seconds.
 * @param rate the speed of its clock relative to virtual time
 */
    SimulatedAgent join(ClusterName member, double rate) {
        var agent = new SimulatedAgent(member, world, rate);
        agents.put(member, agent);
        ready.put(member, true);
        readySince.put(member, -10_000L);
        return agent;
    }

    Set<ClusterName> names() {
        return agents.keySet();
    }

    SimulatedAgent agent(ClusterName member) {
        return agents.get(member);
    }

    /**
 * Returns the members whose write gate is open.
 */
    List<ClusterName> open() {
        return agents.keySet().stream().filter(member -> agents.get(member).isOpen()).toList();
    }

    void cutOff(ClusterName member) {
        cutOff.add(member);
    }

    void reconnect(ClusterName member) {
        cutOff.remove(member);
    }

    /**
 * Ends all partitions and pauses.
 */
    void heal() {
        cutOff.clear();
        agents.values().forEach(SimulatedAgent::resume);
    }

    boolean isCutOff(ClusterName member) {
        return cutOff.contains(member);
    }

    /**
 * Decides whether one message to or from a member is delivered.
 */
    boolean isReached(ClusterName member) {
        return !isCutOff(member) && !isMessageLost();
    }

    /**
 * Drops one message in ten while faults are enabled.
 */
    boolean isMessageLost() {
        return !world.isCalm() && world.random().nextInt(10) == 0;
    }

    void observe(ClusterName member) {
        boolean heard = !isCutOff(member) && !agents.get(member).isPaused();
        long silence = heard ? 0 : silences.getOrDefault(member, 0L) + OBSERVED_EVERY;
        silences.put(member, silence);
        boolean is = silence < LOST_AFTER;
        if (is != isReady(member)) {
            ready.put(member, is);
            readySince.put(member, world.now());
        }
    }

    boolean isReady(ClusterName member) {
        return ready.get(member);
    }

    /**
 * Returns the MemberCluster objects as the control cluster would store them.
 */
    Map<ClusterName, MemberCluster> clusters() {
        Map<ClusterName, MemberCluster> clusters = new HashMap<>();
        for (ClusterName name : agents.keySet()) {
            Instant since = FencingScene.START.plusMillis(readySince.get(name));
            var member = aCluster(name.value()).offering("std", true, Bytes.ofGibi(9));
            clusters.put(
                    name,
                    (isReady(name) ? member.readySince(since) : member.notReadySince(since))
                            .build());
        }
        return clusters;
    }
}
