package dev.portolan.replication.generation;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Stops the writers of a volume group for the last step of a snapshot. The snapshot begins the
 * pause once, and ends it on the same thread.
 */
@FunctionalInterface
public interface WritePause {
    /** Returns when no write is in flight and none can start. */
    Paused begin();

    /** A pause in progress. */
    interface Paused extends AutoCloseable {
        /** Returns a wall-clock time such that the volumes hold every write before it. */
        Instant since();

        /** Returns true if the application flushed its state first, through a hook. */
        boolean applicationConsistent();

        /**
         * Returns the IDs of all paused processes, or empty if they are not known. With them, a
         * snapshot need not list the volumes in the pause.
         */
        default Optional<List<Long>> writers() {
            return Optional.empty();
        }

        /** Resumes the writers. If this throws, the snapshot is discarded. */
        @Override
        void close();
    }

    /**
     * A pause that is over, and of which the volumes are copies. They are read once and completely:
     * a file's inode number and ctime prove nothing about another copy.
     */
    record Copied(Instant since, boolean applicationConsistent) implements WritePause, Paused {
        @Override
        public Paused begin() {
            return this;
        }

        @Override
        public void close() {}
    }

    /** Returns a pause for volumes whose writers have already stopped. */
    static WritePause stoppedAt(Instant time) {
        return () -> crashConsistent(time, () -> {});
    }

    /** Returns a pause in progress for which the application did not prepare. */
    static Paused crashConsistent(Instant since, Runnable resume) {
        return paused(since, /* prepared= */ false, Optional.empty(), resume);
    }

    /** Returns a pause in progress, which is application-consistent if a hook has prepared it. */
    static Paused paused(
            Instant since, boolean prepared, Optional<List<Long>> processes, Runnable resume) {
        return new Paused() {
            @Override
            public Optional<List<Long>> writers() {
                return processes;
            }

            @Override
            public Instant since() {
                return since;
            }

            @Override
            public boolean applicationConsistent() {
                return prepared;
            }

            @Override
            public void close() {
                resume.run();
            }
        };
    }
}
