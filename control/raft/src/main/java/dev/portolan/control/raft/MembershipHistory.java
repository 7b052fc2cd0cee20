package dev.portolan.control.raft;

import dev.portolan.control.raft.RaftMessage.Excluded.Reason;
import dev.portolan.model.control.NodeName;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The memberships in the log, by index. A membership takes effect as soon as its entry is appended
 * (dissertation section 4.1), and is rolled back if the entry is truncated.
 *
 * <p>A voter is identified by its name and the ID of its data directory (disk ID), so a node that
 * lost its disk no longer counts as that voter.
 */
final class MembershipHistory {
    private final TreeMap<Long, RaftMembership> byIndex = new TreeMap<>();

    MembershipHistory(long index, RaftMembership membership) {
        byIndex.put(index, membership);
    }

    RaftMembership latest() {
        return byIndex.lastEntry().getValue();
    }

    /** Returns the log index of the latest membership, or 0 if it comes from the settings. */
    long latestIndex() {
        return byIndex.lastKey();
    }

    /**
     * Returns the membership in effect at an index, keyed by the index at which it took effect.
     *
     * @param index not before the last {@link #compact}
     */
    Map.Entry<Long, RaftMembership> at(long index) {
        Map.Entry<Long, RaftMembership> found = byIndex.floorEntry(index);
        return found == null ? byIndex.firstEntry() : found;
    }

    /**
     * Returns true if the node is a voter with a matching disk ID. A node remains eligible until
     * its removal is committed, because it may be the only one with an up-to-date log (dissertation
     * section 4.2.2).
     */
    boolean mayLead(NodeName node, long diskId, long commitIndex) {
        RaftMembership previous =
                latestIndex() > commitIndex ? at(latestIndex() - 1).getValue() : latest();
        return Stream.of(latest(), previous)
                .anyMatch(membership ->
                        membership.isVoter(node) && membership.contains(node, diskId));
    }

    /**
     * Returns the reason why a node is not a member, if any. Uses the committed membership, because
     * a later one may be rolled back.
     */
    Optional<Reason> exclusionReason(NodeName node, long diskId, long commitIndex) {
        Map.Entry<Long, RaftMembership> committedMembership = at(commitIndex);
        if (committedMembership.getKey() == 0
                || committedMembership.getValue().contains(node, diskId)) {
            return Optional.empty();
        }
        boolean isMember = committedMembership.getValue().find(node).isPresent();
        return Optional.of(isMember ? Reason.DISK_MISMATCH : Reason.REMOVED);
    }

    /** Returns true if the node is neither in the committed nor in the latest known membership. */
    boolean isOutsider(NodeName node, long commitIndex) {
        return !latest().all().isEmpty()
                && latest().find(node).isEmpty()
                && at(commitIndex).getValue().find(node).isEmpty();
    }

    /** Records the entry's membership if it is a configuration change. */
    void onAppend(LogEntry entry) {
        if (entry.kind() == LogEntry.Kind.CONF_CHANGE) {
            byIndex.put(entry.index(), RaftMembership.CODEC.decode(entry.payload()));
        }
    }

    void truncateAfter(long index) {
        byIndex.tailMap(index, false).clear();
    }

    /** Discards the memberships that are superseded at {@code index}. */
    void compact(long index) {
        byIndex.headMap(at(index).getKey(), false).clear();
    }

    void resetTo(RaftSnapshot snapshot) {
        byIndex.clear();
        byIndex.put(snapshot.lastIncluded().index(), snapshot.membership());
    }
}
