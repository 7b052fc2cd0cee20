package dev.portolan.control.membership;

import dev.portolan.control.raft.Member;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Status;
import dev.portolan.model.control.ControlCluster.Refused.Reason;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The rules that decide whether a membership change or leadership transfer is safe. Pass the leader's {@link Status}, because only the leader tracks follower progress. A node counts as inactive after an election timeout without contact.
 */
public final class MembershipRules {
    /**
 * Five nodes plus one replacement.
 */
    private static final int MOST = 6;

    private MembershipRules() {}

    /**
 * Validates an addition and returns the membership with the node as a learner.
 */
    public static Ruling<Members> add(Status status, NodeAddress added) {
        Members members = status.members();
        Optional<Member> namesake = members.find(added.node());
        if (namesake.isPresent()) {
            return Ruling.denied(
                    Reason.EXISTS,
                    added.node() + " already belongs to the cluster, at " + namesake.get().peer().hostAndPort() + "; to add it with an empty disk or a new address, remove it first");
        }
        for (Member member : members.all()) {
            if (member.peer().hostAndPort().equals(added.hostAndPort())) {
                return Ruling.denied(
                        Reason.EXISTS,
                        added.hostAndPort() + " is already the address of " + member.id());
            }
        }
        if (members.all().size() >= MOST) {
            return Ruling.denied(
                    Reason.UNSAFE,
                    "the cluster already has the maximum of " + MOST + " nodes: remove one first");
        }
        return againstUnreachable(members, added)
                .map(why -> Ruling.<Members>denied(Reason.UNSAFE, why))
                .orElseGet(() -> unlessBusy(status, members.with(Member.joining(added))));
    }

    /**
 * Validates a removal and returns the remaining membership. With {@code force}, the remaining quorum may be lagging.
 */
    public static Ruling<Members> remove(
            Status status, NodeName id, boolean force, Duration silence) {
        Members members = status.members();
        Optional<Member> member = members.find(id);
        if (member.isEmpty()) {
            return unknown(members, id);
        }
        Members rest = members.without(id);
        if (rest.voters().isEmpty()) {
            return Ruling.denied(
                    Reason.UNSAFE,
                    id
                            + " is the only node that votes, and has the only complete copy: add"
                            + " another, and wait until it votes");
        }
        Health health = new Health(status, silence);
        if (!Health.isMajority(rest, health::isHeard)) {
            // --force does not override this: neither the change nor its reversal could ever be
            // committed.
            return Ruling.denied(
                    Reason.UNSAFE,
                    "removing " + id + " would leave no quorum and block all writes: " + health.complaints(rest.voters()) + "; bring back or remove the unresponsive nodes first");
        }
        boolean isNeeded = member.get().votes() && health.isReady(member.get());
        if (!force && isNeeded && !Health.isMajority(rest, health::isReady)) {
            return Ruling.denied(
                    Reason.UNSAFE,
                    "removing " + id + " would block writes until the other nodes catch up: " + health.complaints(rest.voters()) + "; wait, or use --force");
        }
        return unlessBusy(status, rest);
    }

    /**
 * Chooses the target of a leadership transfer.
 * @param to the requested node, or empty for the most up-to-date voter
 * @return the target; if it is the current leader, no transfer is needed
 */
    public static Ruling<NodeName> successor(
            Status status, Optional<NodeName> to, Duration silence) {
        Health health = new Health(status, silence);
        Members members = status.members();
        if (to.isPresent()) {
            NodeName id = to.get();
            return members.find(id)
                    .map(member -> named(member, health))
                    .orElseGet(() -> unknown(members, id));
        }
        List<Member> others =
                members.voters().stream()
                        .filter(member -> !member.id().equals(status.self()))
                        .toList();
        return others.stream()
                .filter(health::isReady)
                .min(Comparator.comparingLong(health::behind))
                .<Ruling<NodeName>>map(best -> new Ruling.Granted<>(best.id()))
                .orElseGet(() ->
                        Ruling.denied(
                                Reason.UNSAFE,
                                others.isEmpty()
                                        ? status.self()
                                                + " is the only node that votes: add another, and"
                                                + " wait until it votes"
                                        : "no other node can become leader: " + health.complaints(others)));
    }

    /**
 * Returns the updated membership if the only node of a cluster has a new configured address, or else empty. The change is safe because no peer uses the old address.
 */
    public static Optional<Members> atOwnAddress(Status status, NodeAddress own) {
        List<Member> all = status.members().all();
        if (all.size() != 1 || !all.getFirst().id().equals(own.node())) {
            return Optional.empty();
        }
        Member alone = all.getFirst();
        return alone.peer().equals(own)
                ? Optional.empty()
                : Optional.of(new Members(List.of(new Member(own, alone.votes(), alone.disk()))));
    }

    private static Ruling<NodeName> named(Member member, Health health) {
        if (!member.votes()) {
            return Ruling.denied(
                    Reason.UNSAFE,
                    member.id()
                            + " does not vote yet: "
                            + health.complaint(member)
                            + "; wait until it has caught up");
        }
        return health.isReady(member)
                ? new Ruling.Granted<>(member.id())
                : Ruling.denied(
                        Reason.UNSAFE,
                        member.id() + " cannot become leader: " + health.complaint(member));
    }

    /**
 * Returns an error message if a wildcard or loopback address would keep the nodes from reaching each other.
 */
    private static Optional<String> againstUnreachable(Members members, NodeAddress added) {
        if (isAnyAddress(added.host())) {
            return Optional.of(
                    added.host() + " is a wildcard address: use an address that the other nodes can reach");
        }
        return members.all().stream()
                .map(Member::peer)
                .filter(peer ->
                        isAnyAddress(peer.host())
                                || (isLoopback(peer.host()) && !isLoopback(added.host())))
                .findFirst()
                .map(peer ->
                        peer.node() + " is at " + peer.host() + ", where " + added.node() + " cannot reach it: set its control.raft to a routable address and restart it");
    }

    private static boolean isAnyAddress(String host) {
        return host.equals("0.0.0.0") || host.equals("::");
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost") || host.equals("::1") || host.startsWith("127.");
    }

    private static Ruling<Members> unlessBusy(Status status, Members next) {
        return status.since() <= status.committed()
                ? new Ruling.Granted<>(next)
                : Ruling.denied(
                        Reason.BUSY,
                        "another membership change is in progress: try again in a moment");
    }

    private static <T> Ruling<T> unknown(Members members, NodeName id) {
        return Ruling.denied(
                Reason.UNKNOWN,
                "there is no node " + id + "; the nodes are " + members.all().stream().map(member -> member.id().value()).collect(Collectors.joining(", ")));
    }
}
