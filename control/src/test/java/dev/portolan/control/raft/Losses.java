package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Collection;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The limit on simulated disk losses, which ensures that a quorum always keeps its data.
 */
record Losses(Collection<SimulatedNode> nodes, Function<NodeName, SimulatedNode> byName) {
    /**
 * Returns true if the node still has the disk that the membership records.
 */
    boolean isIntact(Member member) {
        SimulatedNode node = byName.apply(member.id());
        return member.disk() == Member.UNKNOWN ? !node.hasLostDisk() : member.disk() == node.disk();
    }

    boolean canWork(Members members) {
        return members.isMajority(this::isIntact);
    }

    /**
 * Returns true if an intact quorum would remain in every node's membership, even after a learner is promoted.
 */
    boolean canLose(SimulatedNode node) {
        return nodes.stream()
                .map(SimulatedNode::members)
                .flatMap(Losses::nowAndSoon)
                .filter(members -> members.votes(node.id()))
                .allMatch(members ->
                        members.isMajority(
                                member -> isIntact(member) && !member.id().equals(node.id())));
    }

    private static Stream<Members> nowAndSoon(Members members) {
        return Stream.concat(
                Stream.of(members),
                members.all().stream()
                        .map(member ->
                                members.with(new Member(member.peer(), true, member.disk()))));
    }
}
