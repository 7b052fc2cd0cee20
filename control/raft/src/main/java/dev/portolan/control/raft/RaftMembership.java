package dev.portolan.control.raft;

import dev.portolan.control.raft.wire.WireCodec;
import dev.portolan.control.raft.wire.WireFormatException;
import dev.portolan.control.raft.wire.WireReader;
import dev.portolan.control.raft.wire.WireWriter;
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
 * A Raft cluster configuration: the voters and learners, sorted by name. It is empty on a joining
 * node until the leader replicates one. Each voter is recorded with the ID of its data directory
 * (disk ID), which exposes a node that has lost its log and vote.
 */
public record RaftMembership(List<RaftMember> all) {
    public static final RaftMembership NONE = new RaftMembership(List.of());

    private static final int MAX_MEMBERS = 16;
    private static final int MIN_ENCODED_MEMBER_BYTES = 16;

    /** The encoding used in log entries, snapshots and messages. */
    public static final WireCodec<RaftMembership> CODEC =
            new WireCodec<>("members", RaftMembership::write, RaftMembership::read);

    public RaftMembership {
        all = all.stream().sorted(Comparator.comparing(RaftMember::id)).toList();
        Set<NodeName> names = new HashSet<>();
        for (RaftMember member : all) {
            if (!names.add(member.id())) {
                throw new IllegalArgumentException("duplicate node name " + member.id());
            }
        }
        if (all.size() > MAX_MEMBERS) {
            throw new IllegalArgumentException(
                    all.size() + " nodes; a control cluster has at most " + MAX_MEMBERS);
        }
    }

    /** Returns the membership for bootstrapping a cluster. */
    public static RaftMembership initial(Collection<NodeAddress> peers) {
        return new RaftMembership(peers.stream().map(RaftMember::initialVoter).toList());
    }

    public Optional<RaftMember> find(NodeName id) {
        for (RaftMember member : all) {
            if (member.id().equals(id)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    public boolean isVoter(NodeName id) {
        return find(id).filter(RaftMember::isVoter).isPresent();
    }

    /** Returns true if the node is a member and its disk ID matches. */
    boolean contains(NodeName id, long diskId) {
        return find(id).filter(member -> member.matchesDisk(diskId)).isPresent();
    }

    public List<RaftMember> voters() {
        return all.stream().filter(RaftMember::isVoter).toList();
    }

    /** Returns the size of a majority of the voters. */
    public int quorumSize() {
        return voters().size() / 2 + 1;
    }

    /** Returns true if a majority of the voters satisfies the condition. */
    public boolean hasQuorum(Predicate<RaftMember> condition) {
        int voters = 0;
        int matching = 0;
        for (RaftMember member : all) {
            if (member.isVoter()) {
                voters++;
                matching += condition.test(member) ? 1 : 0;
            }
        }
        return matching > voters / 2;
    }

    /** Returns true if every voter's disk ID is recorded, which is the case after bootstrap. */
    boolean hasAllDiskIds() {
        return voters().stream().noneMatch(member -> member.diskId() == RaftMember.UNKNOWN_DISK);
    }

    RaftMembership withDiskIds(Map<NodeName, Long> diskIds) {
        return new RaftMembership(
                all.stream()
                        .map(member ->
                                new RaftMember(
                                        member.address(),
                                        member.isVoter(),
                                        diskIds.getOrDefault(member.id(), member.diskId())))
                        .toList());
    }

    /**
     * Returns true if {@code next} is a safe single change: it removes at most one voter and adds
     * none, so every old quorum overlaps every new one. New nodes join as learners, and the leader
     * promotes them without this check.
     */
    boolean canChangeTo(RaftMembership next) {
        List<RaftMember> nextVoters = next.voters();
        return !next.equals(this)
                && !nextVoters.isEmpty()
                && nextVoters.size() >= voters().size() - 1
                && nextVoters.stream().allMatch(this::hasVoter);
    }

    private boolean hasVoter(RaftMember other) {
        return find(other.id())
                .filter(member -> member.isVoter() && member.diskId() == other.diskId())
                .isPresent();
    }

    /** Returns a copy with the member added, replacing any member of the same name. */
    public RaftMembership with(RaftMember member) {
        List<RaftMember> changed = new ArrayList<>(without(member.id()).all);
        changed.add(member);
        return new RaftMembership(changed);
    }

    public RaftMembership without(NodeName id) {
        return new RaftMembership(all.stream().filter(member -> !member.id().equals(id)).toList());
    }

    private static void write(WireWriter out, RaftMembership membership) {
        out.writeInt(membership.all.size());
        for (RaftMember member : membership.all) {
            out.writeString(member.id().value());
            out.writeString(member.address().host());
            out.writeInt(member.address().port());
            out.writeBoolean(member.isVoter());
            out.writeLong(member.diskId());
        }
    }

    private static RaftMembership read(WireReader in) {
        int count = in.readCount(MIN_ENCODED_MEMBER_BYTES);
        if (count > MAX_MEMBERS) {
            throw new WireFormatException(count + " nodes");
        }
        List<RaftMember> membership = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            NodeAddress peer =
                    new NodeAddress(new NodeName(in.readString()), in.readString(), in.readInt());
            membership.add(new RaftMember(peer, in.readBoolean(), in.readLong()));
        }
        return new RaftMembership(membership);
    }

    @Override
    public String toString() {
        return String.join(
                ",",
                all.stream()
                        .map(member -> member.id() + (member.isVoter() ? "" : " (joining)"))
                        .toList());
    }
}
