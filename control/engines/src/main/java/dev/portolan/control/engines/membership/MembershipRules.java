package dev.portolan.control.engines.membership;

import dev.portolan.control.raft.RaftMember;
import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftStatus;
import dev.portolan.model.control.ControlCluster.Refused.Reason;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The rules that decide whether a membership change or leadership transfer is safe. Pass the
 * leader's {@link RaftStatus}, because only the leader tracks follower progress. A node counts as
 * inactive after an election timeout without contact, and as ready if it is active and its log has
 * nearly caught up.
 */
public final class MembershipRules {
    /** Five nodes plus one replacement. */
    private static final int MAX_NODES = 6;

    private MembershipRules() {}

    /** Validates an addition and returns the membership with the node as a learner. */
    public static MembershipDecision<RaftMembership> add(RaftStatus status, NodeAddress added) {
        RaftMembership membership = status.membership();
        Optional<RaftMember> existing = membership.find(added.node());
        if (existing.isPresent()) {
            return MembershipDecision.denied(
                    Reason.EXISTS,
                    added.node()
                            + " already belongs to the cluster, at "
                            + existing.get().address().hostAndPort()
                            + "; to add it with an empty disk or a new address, remove it first");
        }
        for (RaftMember member : membership.all()) {
            if (member.address().hostAndPort().equals(added.hostAndPort())) {
                return MembershipDecision.denied(
                        Reason.EXISTS,
                        added.hostAndPort() + " is already the address of " + member.id());
            }
        }
        if (membership.all().size() >= MAX_NODES) {
            return MembershipDecision.denied(
                    Reason.UNSAFE,
                    "the cluster already has the maximum of "
                            + MAX_NODES
                            + " nodes: remove one first");
        }
        return findUnreachableAddress(membership, added)
                .map(message -> MembershipDecision.<RaftMembership>denied(Reason.UNSAFE, message))
                .orElseGet(() ->
                        allowUnlessChangePending(
                                status, membership.with(RaftMember.learner(added))));
    }

    /**
     * Validates a removal and returns the remaining membership. With {@code force}, the remaining
     * quorum may be lagging.
     */
    public static MembershipDecision<RaftMembership> remove(
            RaftStatus status, NodeName id, boolean force, Duration electionTimeout) {
        RaftMembership membership = status.membership();
        Optional<RaftMember> member = membership.find(id);
        if (member.isEmpty()) {
            return unknownNode(membership, id);
        }
        RaftMembership remaining = membership.without(id);
        if (remaining.voters().isEmpty()) {
            return MembershipDecision.denied(
                    Reason.UNSAFE,
                    id
                            + " is the only node that votes, and has the only complete copy: add"
                            + " another, and wait until it votes");
        }
        QuorumHealth health = new QuorumHealth(status, electionTimeout);
        if (!remaining.hasQuorum(health::isActive)) {
            // --force does not override this: neither the change nor its reversal could ever be
            // committed.
            return MembershipDecision.denied(
                    Reason.UNSAFE,
                    "removing "
                            + id
                            + " would leave no quorum and block all writes: "
                            + health.describeUnready(remaining.voters())
                            + "; bring back or remove the unresponsive nodes first");
        }
        boolean isNeeded = member.get().isVoter() && health.isReady(member.get());
        if (!force && isNeeded && !remaining.hasQuorum(health::isReady)) {
            return MembershipDecision.denied(
                    Reason.UNSAFE,
                    "removing "
                            + id
                            + " would block writes until the other nodes catch up: "
                            + health.describeUnready(remaining.voters())
                            + "; wait, or use --force");
        }
        return allowUnlessChangePending(status, remaining);
    }

    /**
     * Chooses the target of a leadership transfer.
     *
     * @param to the requested node, or empty for the most up-to-date voter
     * @return the target; if it is the current leader, no transfer is needed
     */
    public static MembershipDecision<NodeName> chooseTransferee(
            RaftStatus status, Optional<NodeName> to, Duration electionTimeout) {
        QuorumHealth health = new QuorumHealth(status, electionTimeout);
        RaftMembership membership = status.membership();
        if (to.isPresent()) {
            NodeName id = to.get();
            return membership
                    .find(id)
                    .map(member -> checkTransferee(member, health))
                    .orElseGet(() -> unknownNode(membership, id));
        }
        List<RaftMember> others =
                membership.voters().stream()
                        .filter(member -> !member.id().equals(status.self()))
                        .toList();
        return others.stream()
                .filter(health::isReady)
                .min(Comparator.comparingLong(health::lag))
                .<MembershipDecision<NodeName>>map(
                        best -> new MembershipDecision.Allowed<>(best.id()))
                .orElseGet(() ->
                        MembershipDecision.denied(
                                Reason.UNSAFE,
                                others.isEmpty()
                                        ? status.self()
                                                + " is the only node that votes: add another, and"
                                                + " wait until it votes"
                                        : "no other node can become leader: "
                                                + health.describeUnready(others)));
    }

    /**
     * Returns the updated membership if the only node of a cluster has a new configured address, or
     * else empty. The change is safe because no peer uses the old address.
     */
    public static Optional<RaftMembership> updateSingleNodeAddress(
            RaftStatus status, NodeAddress configured) {
        List<RaftMember> all = status.membership().all();
        if (all.size() != 1 || !all.getFirst().id().equals(configured.node())) {
            return Optional.empty();
        }
        RaftMember onlyMember = all.getFirst();
        if (onlyMember.address().equals(configured)) {
            return Optional.empty();
        }
        var moved = new RaftMember(configured, onlyMember.isVoter(), onlyMember.diskId());
        return Optional.of(new RaftMembership(List.of(moved)));
    }

    private static MembershipDecision<NodeName> checkTransferee(
            RaftMember member, QuorumHealth health) {
        if (!member.isVoter()) {
            return MembershipDecision.denied(
                    Reason.UNSAFE,
                    member.id()
                            + " does not vote yet: "
                            + health.describe(member)
                            + "; wait until it has caught up");
        }
        return health.isReady(member)
                ? new MembershipDecision.Allowed<>(member.id())
                : MembershipDecision.denied(
                        Reason.UNSAFE,
                        member.id() + " cannot become leader: " + health.describe(member));
    }

    /**
     * Returns an error message if a wildcard or loopback address would keep the nodes from reaching
     * each other.
     */
    private static Optional<String> findUnreachableAddress(
            RaftMembership membership, NodeAddress added) {
        if (isWildcard(added.host())) {
            return Optional.of(
                    added.host()
                            + " is a wildcard address: use an address that the other nodes can"
                            + " reach");
        }
        return membership.all().stream()
                .map(RaftMember::address)
                .filter(peer ->
                        isWildcard(peer.host())
                                || (isLoopback(peer.host()) && !isLoopback(added.host())))
                .findFirst()
                .map(peer ->
                        peer.node()
                                + " is at "
                                + peer.host()
                                + ", where "
                                + added.node()
                                + " cannot reach it: set its control.raft to a routable address and"
                                + " restart it");
    }

    private static boolean isWildcard(String host) {
        return host.equals("0.0.0.0") || host.equals("::");
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost") || host.equals("::1") || host.startsWith("127.");
    }

    private static MembershipDecision<RaftMembership> allowUnlessChangePending(
            RaftStatus status, RaftMembership next) {
        return status.membershipIndex() <= status.commitIndex()
                ? new MembershipDecision.Allowed<>(next)
                : MembershipDecision.denied(
                        Reason.BUSY,
                        "another membership change is in progress: try again in a moment");
    }

    private static <T> MembershipDecision<T> unknownNode(RaftMembership membership, NodeName id) {
        return MembershipDecision.denied(
                Reason.UNKNOWN,
                "there is no node "
                        + id
                        + "; the nodes are "
                        + membership.all().stream()
                                .map(member -> member.id().value())
                                .collect(Collectors.joining(", ")));
    }
}
