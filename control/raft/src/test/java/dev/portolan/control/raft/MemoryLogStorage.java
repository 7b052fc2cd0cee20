package dev.portolan.control.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/**
 * An in-memory log that models durability: a crash preserves the synced operations and a random
 * prefix of the later ones.
 */
final class MemoryLogStorage implements LogStorage {
    private static final int MAX_ENTRIES_PER_READ = 5;

    /** Called on each append with the previous last position and the new entry. */
    private final BiConsumer<LogPosition, LogEntry> listener;

    private final List<LogEntry> entries = new ArrayList<>();

    /** Entries whose truncation is not synced yet, so a crash can bring them back. */
    private final List<LogEntry> truncatedUnsynced = new ArrayList<>();

    private LogPosition base = LogPosition.START;
    private Optional<RaftSnapshot> snapshot = Optional.empty();
    private long syncedIndex;

    MemoryLogStorage(BiConsumer<LogPosition, LogEntry> listener) {
        this.listener = listener;
    }

    @Override
    public LogPosition base() {
        return base;
    }

    @Override
    public LogPosition last() {
        return entries.isEmpty() ? base : entries.getLast().position();
    }

    @Override
    public long term(long index) {
        return index == base.index() ? base.term() : entry(index).term();
    }

    /** Returns only a few entries per call, as if they were large. */
    @Override
    public List<LogEntry> read(long from, int maxBytes) {
        int first = offset(from);
        return List.copyOf(
                entries.subList(first, Math.min(first + MAX_ENTRIES_PER_READ, entries.size())));
    }

    @Override
    public void append(List<LogEntry> batch) {
        for (LogEntry entry : batch) {
            if (entry.index() != last().index() + 1 || entry.term() < last().term()) {
                throw new IllegalStateException(entry + " cannot follow " + last());
            }
            listener.accept(last(), entry);
            entries.add(entry);
        }
    }

    @Override
    public void truncateAfter(long index) {
        if (index < syncedIndex) {
            truncatedUnsynced.addAll(
                    0, entries.subList(offset(index + 1), offset(syncedIndex + 1)));
            syncedIndex = index;
        }
        entries.subList(offset(index + 1), entries.size()).clear();
    }

    @Override
    public Optional<RaftSnapshot> snapshot() {
        return snapshot;
    }

    @Override
    public void installSnapshot(RaftSnapshot installed) {
        snapshot = Optional.of(installed);
        base = installed.lastIncluded();
        entries.clear();
        truncatedUnsynced.clear();
        syncedIndex = base.index();
    }

    LogEntry entry(long index) {
        return entries.get(offset(index));
    }

    /** Discards the entries that a snapshot covers, except for the last {@code retained}. */
    void compact(RaftSnapshot newSnapshot, int retained) {
        snapshot = Optional.of(newSnapshot);
        long last = newSnapshot.lastIncluded().index() - retained;
        if (last > base.index()) {
            LogPosition next = entry(last).position();
            entries.subList(0, offset(last + 1)).clear();
            base = next;
        }
    }

    boolean isSynced() {
        return syncedIndex == last().index() && truncatedUnsynced.isEmpty();
    }

    void sync() {
        syncedIndex = last().index();
        truncatedUnsynced.clear();
    }

    void crash(RandomGenerator random) {
        int durableCount = offset(syncedIndex + 1);
        int retained = durableCount + random.nextInt(entries.size() - durableCount + 1);
        entries.subList(retained, entries.size()).clear();
        if (retained == durableCount && random.nextBoolean()) {
            entries.addAll(truncatedUnsynced);
        }
        sync();
    }

    private int offset(long index) {
        return Math.toIntExact(index - base.index() - 1);
    }
}
