package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * A simulated administrator that moves the membership towards a desired set of nodes, one change at
 * a time. It replaces nodes that lost their disk and never removes a node that the quorum needs.
 */
final class SimulatedRaftAdmin {
    private static final long MAX_INTERVAL_NANOS = 400_000_000;

    private final SimulatedRaftCluster cluster;
    private final RandomGenerator random;
    private Set<NodeName> desired = new TreeSet<>();

    SimulatedRaftAdmin(SimulatedRaftCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random();
        cluster.nodes().forEach(node -> desired.add(node.id()));
    }

    void start() {
        cluster.leader().ifPresent(this::reconcile);
        cluster.time().scheduleAfter(random.nextLong(MAX_INTERVAL_NANOS), this::start);
    }

    void setDesired(Set<NodeName> next) {
        desired = new TreeSet<>(next);
    }

    Set<NodeName> desired() {
        return desired;
    }

    /**
     * Returns true if the members are exactly the desired nodes, and all are voters with intact
     * disks.
     */
    boolean isConverged() {
        return cluster.leader()
                .map(SimulatedRaftNode::membership)
                .filter(membership ->
                        membership.all().size() == desired.size()
                                && membership.all().stream()
                                        .allMatch(member ->
                                                member.isVoter()
                                                        && desired.contains(member.id())
                                                        && cluster.diskLossBudget()
                                                                .isIntact(member)))
                .isPresent();
    }

    private void reconcile(SimulatedRaftNode leader) {
        RaftMembership membership = leader.membership();
        for (RaftMember member : membership.all()) {
            SimulatedRaftNode node = cluster.node(member.id());
            if (!cluster.diskLossBudget().isIntact(member)) {
                replace(leader, member);
                return;
            }
            if (node.exclusionReason().isPresent()) {
                node.restart();
            }
        }
        Optional<NodeName> missing =
                desired.stream().filter(id -> membership.find(id).isEmpty()).findFirst();
        if (missing.isPresent()) {
            join(leader, missing.get());
            return;
        }
        membership.all().stream()
                .filter(member -> !desired.contains(member.id()))
                .findFirst()
                .ifPresent(member ->
                        leader.changeMembership(
                                current -> ifQuorumIntact(current, current.without(member.id()))));
    }

    private void replace(SimulatedRaftNode leader, RaftMember lost) {
        leader.changeMembership(current ->
                ifQuorumIntact(
                        current,
                        random.nextBoolean()
                                ? current.without(lost.id())
                                : current.with(RaftMember.learner(lost.address()))));
    }

    private void join(SimulatedRaftNode leader, NodeName id) {
        SimulatedRaftNode node = cluster.node(id);
        if (node == null) {
            cluster.add(id, RaftMembership.NONE);
        } else if (node.exclusionReason().isPresent()) {
            if (random.nextBoolean()) {
                node.loseDisk(RaftMembership.NONE);
            } else {
                node.restart();
            }
        }
        leader.changeMembership(current ->
                current.find(id).isPresent()
                        ? current
                        : current.with(RaftMember.learner(SimulatedRaftCluster.address(id))));
    }

    private RaftMembership ifQuorumIntact(RaftMembership current, RaftMembership next) {
        return cluster.diskLossBudget().hasIntactQuorum(next) ? next : current;
    }
}
