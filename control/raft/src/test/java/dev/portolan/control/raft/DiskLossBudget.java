package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Collection;
import java.util.function.Function;
import java.util.stream.Stream;

/** The limit on simulated disk losses, which ensures that a quorum always keeps its data. */
record DiskLossBudget(
        Collection<SimulatedRaftNode> nodes, Function<NodeName, SimulatedRaftNode> byName) {
    /** Returns true if the node still has the disk that the membership records. */
    boolean isIntact(RaftMember member) {
        SimulatedRaftNode node = byName.apply(member.id());
        return member.diskId() == RaftMember.UNKNOWN_DISK
                ? !node.hasLostDisk()
                : member.diskId() == node.diskId();
    }

    boolean hasIntactQuorum(RaftMembership membership) {
        return membership.hasQuorum(this::isIntact);
    }

    /**
     * Returns true if an intact quorum would remain in every node's membership, even after a
     * learner is promoted.
     */
    boolean canLoseDisk(SimulatedRaftNode node) {
        return nodes.stream()
                .map(SimulatedRaftNode::membership)
                .flatMap(DiskLossBudget::withPossiblePromotions)
                .filter(membership -> membership.isVoter(node.id()))
                .allMatch(membership ->
                        membership.hasQuorum(
                                member -> isIntact(member) && !member.id().equals(node.id())));
    }

    private static Stream<RaftMembership> withPossiblePromotions(RaftMembership membership) {
        return Stream.concat(
                Stream.of(membership),
                membership.all().stream()
                        .map(member ->
                                membership.with(
                                        new RaftMember(member.address(), true, member.diskId()))));
    }
}
