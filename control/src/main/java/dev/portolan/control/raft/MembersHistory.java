package dev.portolan.control.raft;

import dev.portolan.control.raft.Message.Excluded.Reason;
import dev.portolan.model.control.NodeName;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The memberships in the log, by index. A membership takes effect as soon as its entry is appended (dissertation section 4.1), and is rolled back if the entry is truncated.
 */
final class MembersHistory {
    private final TreeMap<Long, Members> from = new TreeMap<>();

    MembersHistory(long index, Members members) {
        from.put(index, members);
    }

    Members newest() {
        return from.lastEntry().getValue();
    }

    /**
 * Returns the log index of the latest membership, or 0 if it comes from the settings.
 */
    long since() {
        return from.lastKey();
    }

    /**
 * Returns the membership in effect at an index, keyed by the index at which it took effect.
 * @param index not before the last {@link #forget}
 */
    Map.Entry<Long, Members> at(long index) {
        Map.Entry<Long, Members> found = from.floorEntry(index);
        return found == null ? from.firstEntry() : found;
    }

    /**
 * Returns true if the node is a voter with a matching disk ID. A node remains eligible until its removal is committed, because it may be the only one with an up-to-date log (dissertation section 4.2.2).
 */
    boolean mayLead(NodeName node, long disk, long committed) {
        Members before = since() > committed ? at(since() - 1).getValue() : newest();
        return Stream.of(newest(), before)
                .anyMatch(members -> members.votes(node) && members.has(node, disk));
    }

    /**
 * Returns the reason why a node is not a member, if any. Uses the committed membership, because a later one may be rolled back.
 */
    Optional<Reason> objection(NodeName node, long disk, long committed) {
        Map.Entry<Long, Members> known = at(committed);
        if (known.getKey() == 0 || known.getValue().has(node, disk)) {
            return Optional.empty();
        }
        boolean isMember = known.getValue().find(node).isPresent();
        return Optional.of(isMember ? Reason.ANOTHER_DISK : Reason.REMOVED);
    }

    /**
 * Records the entry's membership if it is a configuration change.
 */
    void note(Entry entry) {
        if (entry.kind() == Entry.Kind.MEMBERS) {
            from.put(entry.index(), Members.CODEC.decode(entry.payload()));
        }
    }

    void cut(long index) {
        from.tailMap(index, false).clear();
    }

    /**
 * Discards the memberships that are superseded at {@code index}.
 */
    void forget(long index) {
        from.headMap(at(index).getKey(), false).clear();
    }

    void restart(Snapshot snapshot) {
        from.clear();
        from.put(snapshot.last().index(), snapshot.members());
    }
}
