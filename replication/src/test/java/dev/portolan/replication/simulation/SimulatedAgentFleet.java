package dev.portolan.replication.simulation;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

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
 * The member clusters of {@link FencingSimulation}: their agents, the network between them, and
 * their readiness as seen by the control cluster.
 */
final class SimulatedAgentFleet {
    static final long PROBE_INTERVAL_MILLIS = 250;

    private static final long NOT_READY_AFTER_MILLIS = 1500;

    private final SimulatedAgent.Environment environment;
    private final Map<ClusterName, SimulatedAgent> agents = new LinkedHashMap<>();
    private final Map<ClusterName, Boolean> ready = new HashMap<>();
    private final Map<ClusterName, Long> lastTransitionMillis = new HashMap<>();
    private final Map<ClusterName, Long> silentMillisByMember = new HashMap<>();
    private final Set<ClusterName> partitioned = new HashSet<>();

    SimulatedAgentFleet(SimulatedAgent.Environment environment) {
        this.environment = environment;
    }

    /**
     * Adds a member that has been ready for ten seconds.
     *
     * @param clockRate the speed of its clock relative to virtual time
     */
    SimulatedAgent join(ClusterName member, double clockRate) {
        var agent = new SimulatedAgent(member, environment, clockRate);
        agents.put(member, agent);
        ready.put(member, true);
        lastTransitionMillis.put(member, -10_000L);
        return agent;
    }

    Set<ClusterName> names() {
        return agents.keySet();
    }

    SimulatedAgent agent(ClusterName member) {
        return agents.get(member);
    }

    /** Returns the members whose write gate is open. */
    List<ClusterName> writableMembers() {
        return agents.keySet().stream().filter(member -> agents.get(member).isWritable()).toList();
    }

    void partition(ClusterName member) {
        partitioned.add(member);
    }

    void reconnect(ClusterName member) {
        partitioned.remove(member);
    }

    /** Ends all partitions and pauses. */
    void heal() {
        partitioned.clear();
        agents.values().forEach(SimulatedAgent::resume);
    }

    boolean isPartitioned(ClusterName member) {
        return partitioned.contains(member);
    }

    /** Decides whether one message to or from a member is delivered. */
    boolean deliversMessage(ClusterName member) {
        return !isPartitioned(member) && !isMessageLost();
    }

    /** Drops one message in ten while faults are enabled. */
    boolean isMessageLost() {
        return !environment.isFaultFree() && environment.random().nextInt(10) == 0;
    }

    void probe(ClusterName member) {
        boolean responsive = !isPartitioned(member) && !agents.get(member).isPaused();
        long silentMillis =
                responsive
                        ? 0
                        : silentMillisByMember.getOrDefault(member, 0L) + PROBE_INTERVAL_MILLIS;
        silentMillisByMember.put(member, silentMillis);
        boolean nowReady = silentMillis < NOT_READY_AFTER_MILLIS;
        if (nowReady != isReady(member)) {
            ready.put(member, nowReady);
            lastTransitionMillis.put(member, environment.nowMillis());
        }
    }

    boolean isReady(ClusterName member) {
        return ready.get(member);
    }

    /** Returns the MemberCluster objects as the control cluster would store them. */
    Map<ClusterName, MemberCluster> clusters() {
        Map<ClusterName, MemberCluster> clusters = new HashMap<>();
        for (ClusterName name : agents.keySet()) {
            Instant since = FencingFixture.START.plusMillis(lastTransitionMillis.get(name));
            var member =
                    aCluster(name.value()).withMemberStorageClass("std", true, Bytes.ofGibi(9));
            clusters.put(
                    name,
                    (isReady(name) ? member.readySince(since) : member.notReadySince(since))
                            .build());
        }
        return clusters;
    }
}
