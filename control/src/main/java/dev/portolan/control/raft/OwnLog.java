package dev.portolan.control.raft;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A node's Raft log: its storage, commit index and membership history. Implements the follower side of log replication (section 5.3 of the Raft paper), which appends where the logs match and truncates conflicting entries. Not thread-safe.
 */
final class OwnLog {
    private static final int RESTORE_BYTES = 1024 * 1024;

    private final Log log;
    private final MembersHistory members;

    private final long disk;

    private long committed;
    private Message.@Nullable Install installing;

    /**
 * Recovers the commit index and the memberships from storage.
 * @param founding the membership to use if storage has none
 */
    OwnLog(Log log, Members founding, long disk) {
        this.log = log;
        this.disk = disk;
        Optional<Snapshot> snapshot = log.snapshot();
        long covered = snapshot.map(taken -> taken.last().index()).orElse(0L);
        this.members =
                new MembersHistory(covered, snapshot.map(Snapshot::members).orElse(founding));
        for (long index = Math.max(covered, log.base().index()) + 1;
                index <= log.last().index(); ) {
            for (Entry entry : log.read(index, RESTORE_BYTES)) {
                members.note(entry);
                index = entry.index() + 1;
            }
        }
        this.committed = Math.max(covered, Math.min(log.committed(), log.last().index()));
    }

    MembersHistory members() {
        return members;
    }

    Position last() {
        return log.last();
    }

    long committed() {
        return committed;
    }

    /**
 * Returns an entry's index and term. The index must not precede the latest snapshot.
 */
    Position at(long index) {
        return new Position(index, log.term(index));
    }

    /**
 * Raises the commit index to {@code index}, which must be in this log.
 */
    void commit(long index) {
        committed = Math.max(committed, index);
    }

    boolean has(Position entry) {
        return entry.index() <= log.last().index() && log.term(entry.index()) == entry.term();
    }

    /**
 * Appends new entries as leader.
 * @return the position of the first one
 */
    Position append(long term, Entry.Kind kind, List<byte[]> payloads) {
        Position first = new Position(log.last().index() + 1, term);
        List<Entry> entries = new ArrayList<>(payloads.size());
        for (byte[] payload : payloads) {
            Position position = new Position(first.index() + entries.size(), term);
            entries.add(new Entry(position, kind, payload));
        }
        log.append(entries);
        entries.forEach(members::note);
        return first;
    }

    /**
 * Appends a configuration change, which takes effect immediately.
 */
    Position append(long term, Members next) {
        return append(term, Entry.Kind.MEMBERS, List.of(Members.CODEC.encode(next)));
    }

    /**
 * Handles AppendEntries.
 * @return the response; a successful one may be sent only after the log is synced
 */
    Message.Appended take(Message.Append append) {
        Position before = append.before();
        if (installing != null) {
            // Reject without rewinding the leader, so that it pauses until the snapshot is
            // installed.
            return refuse(append, before.index());
        }
        if (before.index() > log.last().index()) {
            return refuse(append, log.last().index());
        }
        if (before.index() >= log.base().index() && log.term(before.index()) != before.term()) {
            return refuse(append, beforeTermOf(before.index()));
        }
        add(append.entries());
        long match = before.index() + append.entries().size();
        commit(Math.min(append.committed(), match));
        return new Message.Appended(append.term(), append.number(), true, match, disk);
    }

    /**
 * Builds a rejection.
 * @param index the last index at which the logs may match
 */
    private Message.Appended refuse(Message.Append append, long index) {
        return new Message.Appended(append.term(), append.number(), false, index, disk);
    }

    /**
 * Skips back over a conflicting term, so that the leader needs one round trip per term instead of one per entry.
 */
    private long beforeTermOf(long index) {
        long term = log.term(index);
        long before = index - 1;
        while (before > Math.max(committed, log.base().index()) && log.term(before) == term) {
            before--;
        }
        return before;
    }

    /**
 * Appends the entries that this log lacks. A conflicting suffix, which must be uncommitted, is truncated first.
 */
    private void add(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            boolean differs =
                    entry.index() > log.base().index()
                            && entry.index() <= log.last().index()
                            && log.term(entry.index()) != entry.term();
            if (differs) {
                if (entry.index() <= committed) {
                    throw new IllegalStateException(
                            "the leader's entry " + entry + " conflicts with a committed entry");
                }
                log.cut(entry.index() - 1);
                members.cut(entry.index() - 1);
            }
            if (entry.index() > log.last().index()) {
                List<Entry> fresh = entries.subList(i, entries.size());
                log.append(fresh);
                fresh.forEach(members::note);
                return;
            }
        }
    }

    /**
 * Handles InstallSnapshot.
 * @return a response to send after the next sync if the log already covers the snapshot, or empty if it must be installed first
 */
    Optional<Message.Appended> take(Message.Install install) {
        Position last = install.snapshot().last();
        if (last.index() <= committed || has(last)) {
            commit(last.index());
            return Optional.of(covers(install));
        }
        if (installing == null) {
            installing = install;
        }
        return Optional.empty();
    }

    /**
 * Returns the snapshot that awaits installation. AppendEntries is rejected in the meantime.
 */
    Optional<Snapshot> installing() {
        return Optional.ofNullable(installing).map(Message.Install::snapshot);
    }

    /**
 * Resets the log to the pending snapshot, and returns the response for the leader.
 */
    Optional<Message.Appended> installed() {
        Message.Install done = installing;
        if (done == null) {
            return Optional.empty();
        }
        log.restart(done.snapshot());
        members.restart(done.snapshot());
        committed = done.snapshot().last().index();
        installing = null;
        return Optional.of(covers(done));
    }

    void notInstalled() {
        installing = null;
    }

    private Message.Appended covers(Message.Install install) {
        long last = install.snapshot().last().index();
        return new Message.Appended(install.term(), install.number(), true, last, disk);
    }
}
