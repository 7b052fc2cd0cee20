package dev.portolan.replication.simulation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.agent.SimulatedAgent;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The member clusters of {@link FencingSimulation}: their agents, the network between them and the
 * control cluster, and their conditions as the control cluster sees them.
 */
final class SimulatedAgentFleet {
    static final long PROBE_INTERVAL_MILLIS = 500;

    /** The control cluster's name as an end of a link. */
    static final ClusterName CONTROL = new ClusterName("control");

    private static final long NOT_READY_AFTER_MILLIS = 1500;

    private final SimulatedAgent.Environment environment;
    private final Map<ClusterName, SimulatedAgent> agents = new LinkedHashMap<>();
    private final Map<ClusterName, MemberCluster> clusters = new HashMap<>();
    private final Map<ClusterName, Long> lastResponseMillis = new HashMap<>();

    /** The cut links. A link occurs once for each fault that cuts it. */
    private final List<Link> cuts = new ArrayList<>();

    /** One direction of the network between two clusters. */
    record Link(ClusterName from, ClusterName to) {}

    SimulatedAgentFleet(SimulatedAgent.Environment environment) {
        this.environment = environment;
    }

    /**
     * Adds a member that has been ready for ten seconds.
     *
     * @param clockRate the speed of its clock relative to virtual time
     */
    SimulatedAgent join(ClusterName member, double clockRate) {
        var agent =
                new SimulatedAgent(
                        member, GroupName.parse("shop/orders/data"), environment, clockRate);
        agents.put(member, agent);
        clusters.put(member, FencingFixture.member(member, true, true, -10_000));
        lastResponseMillis.put(member, 0L);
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
        List<ClusterName> writable = new ArrayList<>();
        agents.forEach((member, agent) -> {
            if (agent.isWritable()) {
                writable.add(member);
            }
        });
        return writable;
    }

    /** Returns all links from and to a cluster. */
    List<Link> linksOf(ClusterName cluster) {
        return Stream.concat(names().stream(), Stream.of(CONTROL))
                .filter(other -> !other.equals(cluster))
                .flatMap(other -> Stream.of(new Link(cluster, other), new Link(other, cluster)))
                .toList();
    }

    void cut(List<Link> links) {
        cuts.addAll(links);
    }

    void repair(List<Link> links) {
        links.forEach(cuts::remove);
    }

    /** Ends all partitions, pauses and outages of API servers. */
    void heal() {
        cuts.clear();
        for (SimulatedAgent agent : agents.values()) {
            agent.setApiServerUp(true);
            agent.resume();
        }
    }

    /** Decides whether one message is delivered. While faults are enabled, one in ten is lost. */
    boolean delivers(ClusterName from, ClusterName to) {
        return isConnected(from, to)
                && (environment.isFaultFree() || environment.random().nextInt(10) > 0);
    }

    private boolean isConnected(ClusterName from, ClusterName to) {
        return cuts.isEmpty() || !cuts.contains(new Link(from, to));
    }

    private boolean responds(ClusterName member, ClusterName asker) {
        return isConnected(asker, member)
                && isConnected(member, asker)
                && !agent(member).isPaused();
    }

    /**
     * Decides whether one request of the control cluster to a member's API server gets a response.
     */
    boolean answersControl(ClusterName member) {
        return agent(member).isApiServerUp()
                && isConnected(member, CONTROL)
                && delivers(CONTROL, member);
    }

    /**
     * Updates the conditions. A member that is not ready serves as long as a ready one reaches it.
     */
    void probe() {
        long now = environment.nowMillis();
        for (ClusterName member : names()) {
            if (responds(member, CONTROL) && agent(member).isApiServerUp()) {
                lastResponseMillis.put(member, now);
            }
            MemberCluster before = clusters.get(member);
            boolean ready = now - lastResponseMillis.get(member) < NOT_READY_AFTER_MILLIS;
            boolean serving =
                    ready
                            || (before.isServing()
                                    && names().stream()
                                            .anyMatch(peer ->
                                                    !peer.equals(member)
                                                            && isReady(peer)
                                                            && responds(member, peer)));
            if (ready != before.isReady() || serving != before.isServing()) {
                clusters.put(member, FencingFixture.member(member, ready, serving, now));
            }
        }
    }

    boolean isReady(ClusterName member) {
        return clusters.get(member).isReady();
    }

    /** Returns the MemberCluster objects as the control cluster would store them. */
    Map<ClusterName, MemberCluster> clusters() {
        return clusters;
    }
}
