package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * A simulated administrator that moves the membership towards a desired set of nodes, one change at a time. It replaces nodes that lost their disk and never removes a node that the quorum needs.
 */
final class Operator {
    private static final long PAUSE = 400_000_000;

    private final SimulatedCluster cluster;
    private final RandomGenerator random;
    private Set<NodeName> wanted = new TreeSet<>();

    Operator(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random();
        cluster.nodes().forEach(node -> wanted.add(node.id()));
    }

    void begin() {
        cluster.leader().ifPresent(this::work);
        cluster.time().in(random.nextLong(PAUSE), this::begin);
    }

    void want(Set<NodeName> next) {
        wanted = new TreeSet<>(next);
    }

    Set<NodeName> wanted() {
        return wanted;
    }

    /**
 * Returns true if the members are exactly the desired nodes, and all are voters with intact disks.
 */
    boolean isDone() {
        return cluster.leader()
                .map(SimulatedNode::members)
                .filter(members ->
                        members.all().size() == wanted.size()
                                && members.all().stream()
                                        .allMatch(member ->
                                                member.votes()
                                                        && wanted.contains(member.id())
                                                        && cluster.losses().isIntact(member)))
                .isPresent();
    }

    private void work(SimulatedNode leader) {
        Members members = leader.members();
        for (Member member : members.all()) {
            SimulatedNode node = cluster.node(member.id());
            if (!cluster.losses().isIntact(member)) {
                replace(leader, member);
                return;
            }
            if (node.excluded().isPresent()) {
                node.restart();
            }
        }
        Optional<NodeName> lacking =
                wanted.stream().filter(id -> members.find(id).isEmpty()).findFirst();
        if (lacking.isPresent()) {
            join(leader, lacking.get());
            return;
        }
        members.all().stream()
                .filter(member -> !wanted.contains(member.id()))
                .findFirst()
                .ifPresent(member ->
                        leader.change(now -> unlessHarmful(now, now.without(member.id()))));
    }

    private void replace(SimulatedNode leader, Member lost) {
        leader.change(now ->
                unlessHarmful(
                        now,
                        random.nextBoolean()
                                ? now.without(lost.id())
                                : now.with(Member.joining(lost.peer()))));
    }

    private void join(SimulatedNode leader, NodeName id) {
        SimulatedNode node = cluster.node(id);
        if (node == null) {
            cluster.add(id, Members.NONE);
        } else if (node.excluded().isPresent()) {
            if (random.nextBoolean()) {
                node.loseDisk(Members.NONE);
            } else {
                node.restart();
            }
        }
        leader.change(now ->
                now.find(id).isPresent()
                        ? now
                        : now.with(Member.joining(SimulatedCluster.peer(id))));
    }

    private Members unlessHarmful(Members now, Members next) {
        return cluster.losses().canWork(next) ? next : now;
    }
}
