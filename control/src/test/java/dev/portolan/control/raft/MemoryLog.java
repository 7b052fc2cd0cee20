package dev.portolan.control.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/**
 * An in-memory log that models durability: a crash preserves the synced operations and a random prefix of the later ones.
 */
final class MemoryLog implements Log {
    private static final int FEW = 5;

    /**
 * Called on each append with the previous last position and the new entry.
 */
    private final BiConsumer<Position, Entry> listener;

    private final List<Entry> entries = new ArrayList<>();

    /**
 * Entries whose truncation is not synced yet, so a crash can bring them back.
 */
    private final List<Entry> ghosts = new ArrayList<>();

    private Position base = Position.START;
    private Optional<Snapshot> snapshot = Optional.empty();
    private long forced;

    MemoryLog(BiConsumer<Position, Entry> listener) {
        this.listener = listener;
    }

    @Override
    public Position base() {
        return base;
    }

    @Override
    public Position last() {
        return entries.isEmpty() ? base : entries.getLast().position();
    }

    @Override
    public long term(long index) {
        return index == base.index() ? base.term() : entry(index).term();
    }

    /**
 * Returns only a few entries per call, as if they were large.
 */
    @Override
    public List<Entry> read(long from, int bytes) {
        int first = offset(from);
        return List.copyOf(entries.subList(first, Math.min(first + FEW, entries.size())));
    }

    @Override
    public void append(List<Entry> more) {
        for (Entry entry : more) {
            if (entry.index() != last().index() + 1 || entry.term() < last().term()) {
                throw new IllegalStateException(entry + " cannot follow " + last());
            }
            listener.accept(last(), entry);
            entries.add(entry);
        }
    }

    @Override
    public void cut(long index) {
        if (index < forced) {
            ghosts.addAll(0, entries.subList(offset(index + 1), offset(forced + 1)));
            forced = index;
        }
        entries.subList(offset(index + 1), entries.size()).clear();
    }

    @Override
    public Optional<Snapshot> snapshot() {
        return snapshot;
    }

    @Override
    public void restart(Snapshot other) {
        snapshot = Optional.of(other);
        base = other.last();
        entries.clear();
        ghosts.clear();
        forced = base.index();
    }

    Entry entry(long index) {
        return entries.get(offset(index));
    }

    /**
 * Discards the entries that a snapshot covers, except for the last {@code retained}.
 */
    void compact(Snapshot taken, int kept) {
        snapshot = Optional.of(taken);
        long last = taken.last().index() - kept;
        if (last > base.index()) {
            Position next = entry(last).position();
            entries.subList(0, offset(last + 1)).clear();
            base = next;
        }
    }

    boolean isForced() {
        return forced == last().index() && ghosts.isEmpty();
    }

    void force() {
        forced = last().index();
        ghosts.clear();
    }

    void crash(RandomGenerator random) {
        int sure = offset(forced + 1);
        int kept = sure + random.nextInt(entries.size() - sure + 1);
        entries.subList(kept, entries.size()).clear();
        if (kept == sure && random.nextBoolean()) {
            entries.addAll(ghosts);
        }
        force();
    }

    private int offset(long index) {
        return Math.toIntExact(index - base.index() - 1);
    }
}
