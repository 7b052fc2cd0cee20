package dev.portolan.control.log;

import dev.portolan.control.disk.FatalHandler;
import dev.portolan.control.raft.Entry;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Position;
import dev.portolan.control.raft.Snapshot;
import dev.portolan.model.control.Term;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The thread that applies committed entries to the state machine and takes snapshots. It is separate from the Raft thread so that a slow command does not delay heartbeats. Any failure stops the process.
 */
final class Applier implements AutoCloseable {
    /**
 * The limit on queued entries. Further committed entries wait in the journal.
 */
    private static final long ROOM = 16 * 1024 * 1024;

    /**
 * The minimum amount of log applied between two snapshots.
 */
    private static final long SNAPSHOT_EVERY = 64 * 1024 * 1024;

    /**
 * The snapshot interval is at least this multiple of the bytes applied while the last snapshot was being written. This keeps a large state from being written continuously.
 */
    private static final long SNAPSHOT_SHARE = 8;

    private static final long CLOSING_MILLIS = 10_000;

    private final ReplicatedState state;
    private final AppliedIndex applied;
    private final Consumer<Snapshot> taken;
    private final Runnable progress;
    private final FatalHandler fatal;
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final AtomicLong waiting = new AtomicLong();
    private final Thread thread = new Thread(this::run, "raft-apply");
    private volatile boolean closed;
    // The fields below are confined to the apply thread.
    private Position last = Position.START;
    private Members members;

    /**
 * The last index in the restored state, which may be past the requested snapshot. Commands up to it are skipped.
 */
    private long restored;

    /**
 * The last index included in the latest snapshot.
 */
    private long snapshot;

    private boolean writing;
    private long sinceSnapshot;
    private long sinceWriting;
    private long nextSnapshot = SNAPSHOT_EVERY;

    /**
 * Creates the loop without starting it.
 * @param members the membership before the first entry
 * @param taken receives each snapshot; must not block, and must arrange for {@link ReplicatedState#awaitSnapshot} and then {@link #written} to be called
 * @param progress called when a term's no-op entry has been applied or the queue has capacity again; must not block
 */
    Applier(
            ReplicatedState state,
            AppliedIndex applied,
            Members members,
            Consumer<Snapshot> taken,
            Runnable progress,
            FatalHandler fatal) {
        this.state = state;
        this.applied = applied;
        this.members = members;
        this.taken = taken;
        this.progress = progress;
        this.fatal = fatal;
    }

    /**
 * Restores the initial state on the calling thread. Call this before {@link #start}.
 */
    void begin(Snapshot snapshot) {
        restore(snapshot);
    }

    void start() {
        thread.start();
    }

    /**
 * Returns true if more entries may be queued.
 */
    boolean hasRoom() {
        return waiting.get() < ROOM;
    }

    /**
 * Queues the next committed entries, which must be in log order.
 */
    void apply(List<Entry> entries) {
        long bytes = entries.stream().mapToLong(Entry::size).sum();
        waiting.addAndGet(bytes);
        tasks.add(() -> {
            entries.forEach(this::apply);
            if (waiting.addAndGet(-bytes) < ROOM && waiting.get() + bytes >= ROOM) {
                progress.run();
            }
            sinceSnapshot += bytes;
            sinceWriting += bytes;
            if (sinceSnapshot >= nextSnapshot) {
                takeSnapshot();
            }
        });
    }

    /**
 * Queues a restore from a snapshot. The callback runs on the apply thread.
 */
    void restore(Snapshot snapshot, Runnable done) {
        tasks.add(() -> {
            restore(snapshot);
            done.run();
        });
    }

    /**
 * Queues a snapshot, which is skipped if one is still being written.
 */
    void snapshot() {
        tasks.add(this::takeSnapshot);
    }

    /**
 * Reports that the latest snapshot is durable.
 */
    void written() {
        tasks.add(() -> {
            writing = false;
            nextSnapshot = Math.max(SNAPSHOT_EVERY, SNAPSHOT_SHARE * sinceWriting);
        });
    }

    /**
 * Stops the thread and waits for it. Entries still queued are applied after the next start.
 */
    @Override
    public void close() {
        closed = true;
        tasks.add(() -> {});
        try {
            thread.join(CLOSING_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!closed) {
                tasks.take().run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            fatal.stop("the state machine failed at or after entry " + last.index(), e);
        }
    }

    private void apply(Entry entry) {
        if (closed) {
            return;
        }
        if (entry.index() != last.index() + 1) {
            throw new IllegalStateException(entry + " does not follow the last applied entry " + last);
        }
        last = entry.position();
        switch (entry.kind()) {
            case COMMAND -> {
                if (entry.index() > restored) {
                    state.apply(
                            new LogIndex(entry.index()), new Term(entry.term()), entry.payload());
                }
            }
            case MEMBERS -> members = Members.CODEC.decode(entry.payload());
            case BEGIN -> {}
        }
        applied.advance(entry.index());
        if (entry.kind() == Entry.Kind.BEGIN) {
            progress.run();
        }
    }

    private void restore(Snapshot snapshot) {
        last = snapshot.last();
        this.snapshot = last.index();
        members = snapshot.members();
        restored = state.restore(new LogIndex(last.index()), snapshot.state()).value();
        applied.advance(last.index());
        sinceSnapshot = 0;
    }

    private void takeSnapshot() {
        if (writing || last.index() == snapshot) {
            return;
        }
        writing = true;
        snapshot = last.index();
        sinceSnapshot = 0;
        sinceWriting = 0;
        taken.accept(new Snapshot(last, members, state.snapshot(new LogIndex(last.index()))));
    }
}
