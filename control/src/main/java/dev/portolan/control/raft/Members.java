package dev.portolan.control.raft;

import dev.portolan.control.peer.MalformedException;
import dev.portolan.control.peer.WireCodec;
import dev.portolan.control.peer.WireReader;
import dev.portolan.control.peer.WireWriter;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A Raft cluster configuration: the voters and learners, sorted by name. It is empty on a joining node until the leader replicates one.
 */
public record Members(List<Member> all) {
    public static final Members NONE = new Members(List.of());

    private static final int MOST = 16;
    private static final int SMALLEST = 16;

    /**
 * The encoding used in log entries, snapshots and messages.
 */
    public static final WireCodec<Members> CODEC =
            new WireCodec<>("members", Members::write, Members::read);

    public Members {
        all = all.stream().sorted(Comparator.comparing(Member::id)).toList();
        Set<NodeName> names = new HashSet<>();
        for (Member member : all) {
            if (!names.add(member.id())) {
                throw new IllegalArgumentException("duplicate node name " + member.id());
            }
        }
        if (all.size() > MOST) {
            throw new IllegalArgumentException(
                    all.size() + " nodes; a control cluster has at most " + MOST);
        }
    }

    /**
 * Returns the membership for bootstrapping a cluster.
 */
    public static Members founding(Collection<NodeAddress> peers) {
        return new Members(peers.stream().map(Member::founding).toList());
    }

    public Optional<Member> find(NodeName id) {
        for (Member member : all) {
            if (member.id().equals(id)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    public boolean votes(NodeName id) {
        return find(id).filter(Member::votes).isPresent();
    }

    /**
 * Returns true if the node is a member and its disk ID matches.
 */
    boolean has(NodeName id, long disk) {
        return find(id).filter(member -> member.isKnownBy(disk)).isPresent();
    }

    public List<Member> voters() {
        return all.stream().filter(Member::votes).toList();
    }

    /**
 * Returns the size of a majority of the voters.
 */
    public int majority() {
        return voters().size() / 2 + 1;
    }

    /**
 * Returns true if a majority of the voters satisfies the condition.
 */
    boolean isMajority(Predicate<Member> passes) {
        int voters = 0;
        int passing = 0;
        for (Member member : all) {
            if (member.votes()) {
                voters++;
                passing += passes.test(member) ? 1 : 0;
            }
        }
        return passing > voters / 2;
    }

    /**
 * Returns true if every voter's disk ID is recorded, which is the case after bootstrap.
 */
    boolean areKnown() {
        return voters().stream().noneMatch(member -> member.disk() == Member.UNKNOWN);
    }

    Members on(Map<NodeName, Long> disks) {
        return new Members(
                all.stream()
                        .map(member ->
                                new Member(
                                        member.peer(),
                                        member.votes(),
                                        disks.getOrDefault(member.id(), member.disk())))
                        .toList());
    }

    /**
 * Returns true if {@code next} is a safe single change: it removes at most one voter and adds none, so every old quorum overlaps every new one.
 */
    boolean canBecome(Members next) {
        List<Member> after = next.voters();
        return !next.equals(this)
                && !after.isEmpty()
                && after.size() >= voters().size() - 1
                && after.stream().allMatch(this::hasVoter);
    }

    private boolean hasVoter(Member other) {
        return find(other.id())
                .filter(member -> member.votes() && member.disk() == other.disk())
                .isPresent();
    }

    /**
 * Returns a copy with the member added, replacing any member of the same name.
 */
    public Members with(Member member) {
        List<Member> changed = new ArrayList<>(without(member.id()).all);
        changed.add(member);
        return new Members(changed);
    }

    public Members without(NodeName id) {
        return new Members(all.stream().filter(member -> !member.id().equals(id)).toList());
    }

    private static void write(WireWriter out, Members members) {
        out.integer(members.all.size());
        for (Member member : members.all) {
            out.text(member.id().value());
            out.text(member.peer().host());
            out.integer(member.peer().port());
            out.flag(member.votes());
            out.number(member.disk());
        }
    }

    private static Members read(WireReader in) {
        int count = in.count(SMALLEST);
        if (count > MOST) {
            throw new MalformedException(count + " nodes");
        }
        List<Member> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            NodeAddress peer = new NodeAddress(new NodeName(in.text()), in.text(), in.integer());
            members.add(new Member(peer, in.flag(), in.number()));
        }
        return new Members(members);
    }

    @Override
    public String toString() {
        return String.join(
                ",",
                all.stream()
                        .map(member -> member.id() + (member.votes() ? "" : " (joining)"))
                        .toList());
    }
}
