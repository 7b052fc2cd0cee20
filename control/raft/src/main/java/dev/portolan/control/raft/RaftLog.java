package dev.portolan.control.raft;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A node's Raft log: its storage, commit index and membership history. Implements the follower side
 * of log replication (section 5.3 of the Raft paper), which appends where the logs match and
 * truncates conflicting entries. Not thread-safe.
 */
final class RaftLog {
    private static final int SCAN_BATCH_BYTES = 1024 * 1024;

    private final LogStorage storage;
    private final MembershipHistory memberships;

    private final long diskId;

    private long commitIndex;
    private RaftMessage.@Nullable InstallSnapshot pendingSnapshot;

    /**
     * Recovers the commit index and the memberships from storage.
     *
     * @param initialMembership the membership to use if storage has none
     */
    RaftLog(LogStorage storage, RaftMembership initialMembership, long diskId) {
        this.storage = storage;
        this.diskId = diskId;
        Optional<RaftSnapshot> snapshot = storage.snapshot();
        long snapshotIndex = snapshot.map(stored -> stored.lastIncluded().index()).orElse(0L);
        this.memberships =
                new MembershipHistory(
                        snapshotIndex,
                        snapshot.map(RaftSnapshot::membership).orElse(initialMembership));
        for (long index = Math.max(snapshotIndex, storage.base().index()) + 1;
                index <= storage.last().index(); ) {
            for (LogEntry entry : storage.read(index, SCAN_BATCH_BYTES)) {
                memberships.onAppend(entry);
                index = entry.index() + 1;
            }
        }
        this.commitIndex =
                Math.max(snapshotIndex, Math.min(storage.commitIndex(), storage.last().index()));
    }

    MembershipHistory memberships() {
        return memberships;
    }

    LogPosition last() {
        return storage.last();
    }

    long commitIndex() {
        return commitIndex;
    }

    /** Returns an entry's index and term. The index must not precede the latest snapshot. */
    LogPosition positionAt(long index) {
        return new LogPosition(index, storage.term(index));
    }

    /** Raises the commit index to {@code index}, which must be in this log. */
    void commitTo(long index) {
        commitIndex = Math.max(commitIndex, index);
    }

    boolean contains(LogPosition entry) {
        return entry.index() <= storage.last().index()
                && storage.term(entry.index()) == entry.term();
    }

    /**
     * Appends new entries as leader.
     *
     * @return the position of the first one
     */
    LogPosition append(long term, LogEntry.Kind kind, List<byte[]> payloads) {
        LogPosition first = new LogPosition(storage.last().index() + 1, term);
        List<LogEntry> entries = new ArrayList<>(payloads.size());
        for (byte[] payload : payloads) {
            LogPosition position = new LogPosition(first.index() + entries.size(), term);
            entries.add(new LogEntry(position, kind, payload));
        }
        storage.append(entries);
        entries.forEach(memberships::onAppend);
        return first;
    }

    /** Appends a configuration change, which takes effect immediately. */
    LogPosition append(long term, RaftMembership next) {
        return append(term, LogEntry.Kind.CONF_CHANGE, List.of(RaftMembership.CODEC.encode(next)));
    }

    /**
     * Handles AppendEntries.
     *
     * @return the response; a successful one may be sent only after the log is synced
     */
    RaftMessage.AppendEntriesResponse handleAppendEntries(RaftMessage.AppendEntries request) {
        LogPosition prevLog = request.prevLog();
        if (pendingSnapshot != null) {
            // Reject without rewinding the leader, so that it pauses until the snapshot is
            // installed.
            return reject(request, prevLog.index());
        }
        if (prevLog.index() > storage.last().index()) {
            return reject(request, storage.last().index());
        }
        if (prevLog.index() >= storage.base().index()
                && storage.term(prevLog.index()) != prevLog.term()) {
            return reject(request, lastIndexBeforeTermAt(prevLog.index()));
        }
        truncateAndAppend(request.entries());
        long matchIndex = prevLog.index() + request.entries().size();
        commitTo(Math.min(request.leaderCommit(), matchIndex));
        return new RaftMessage.AppendEntriesResponse(
                request.term(), request.sequence(), true, matchIndex, diskId);
    }

    /**
     * Builds a rejection.
     *
     * @param index the last index at which the logs may match
     */
    private RaftMessage.AppendEntriesResponse reject(
            RaftMessage.AppendEntries request, long index) {
        return new RaftMessage.AppendEntriesResponse(
                request.term(), request.sequence(), false, index, diskId);
    }

    /**
     * Skips back over a conflicting term, so that the leader needs one round trip per term instead
     * of one per entry.
     */
    private long lastIndexBeforeTermAt(long index) {
        long term = storage.term(index);
        long candidate = index - 1;
        while (candidate > Math.max(commitIndex, storage.base().index())
                && storage.term(candidate) == term) {
            candidate--;
        }
        return candidate;
    }

    /**
     * Appends the entries that this log lacks. A conflicting suffix, which must be uncommitted, is
     * truncated first.
     */
    private void truncateAndAppend(List<LogEntry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            boolean conflicts =
                    entry.index() > storage.base().index()
                            && entry.index() <= storage.last().index()
                            && storage.term(entry.index()) != entry.term();
            if (conflicts) {
                if (entry.index() <= commitIndex) {
                    throw new IllegalStateException(
                            "the leader's entry " + entry + " conflicts with a committed entry");
                }
                storage.truncateAfter(entry.index() - 1);
                memberships.truncateAfter(entry.index() - 1);
            }
            if (entry.index() > storage.last().index()) {
                List<LogEntry> newEntries = entries.subList(i, entries.size());
                storage.append(newEntries);
                newEntries.forEach(memberships::onAppend);
                return;
            }
        }
    }

    /**
     * Handles InstallSnapshot.
     *
     * @return a response to send after the next sync if the log already covers the snapshot, or
     *     empty if it must be installed first
     */
    Optional<RaftMessage.AppendEntriesResponse> handleInstallSnapshot(
            RaftMessage.InstallSnapshot request) {
        LogPosition last = request.snapshot().lastIncluded();
        if (last.index() <= commitIndex || contains(last)) {
            commitTo(last.index());
            return Optional.of(acknowledge(request));
        }
        if (pendingSnapshot == null) {
            pendingSnapshot = request;
        }
        return Optional.empty();
    }

    /** Returns the snapshot that awaits installation. AppendEntries is rejected in the meantime. */
    Optional<RaftSnapshot> pendingSnapshot() {
        return Optional.ofNullable(pendingSnapshot).map(RaftMessage.InstallSnapshot::snapshot);
    }

    /** Resets the log to the pending snapshot, and returns the response for the leader. */
    Optional<RaftMessage.AppendEntriesResponse> onSnapshotInstalled() {
        RaftMessage.InstallSnapshot request = pendingSnapshot;
        if (request == null) {
            return Optional.empty();
        }
        storage.installSnapshot(request.snapshot());
        memberships.resetTo(request.snapshot());
        commitIndex = request.snapshot().lastIncluded().index();
        pendingSnapshot = null;
        return Optional.of(acknowledge(request));
    }

    void onSnapshotFailed() {
        pendingSnapshot = null;
    }

    private RaftMessage.AppendEntriesResponse acknowledge(RaftMessage.InstallSnapshot request) {
        long last = request.snapshot().lastIncluded().index();
        return new RaftMessage.AppendEntriesResponse(
                request.term(), request.sequence(), true, last, diskId);
    }
}
