package dev.portolan.control.engines.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/**
 * Tests the fsyncs that Raft requires and Atomix omits: before a leader commits, before a follower
 * acknowledges, and before an entry is applied. The guard's methods take the term first, then the
 * log index.
 */
class FsyncGuardTest {
    private final FakeJournal journal = new FakeJournal();
    private final List<Long> durableIndexes = new ArrayList<>();
    private final List<String> fatalErrors = new ArrayList<>();
    private final FsyncGuard guard =
            new FsyncGuard(
                    journal, durableIndexes::add, (message, cause) -> fatalErrors.add(message));

    @Test
    void leaderSyncsOnceForAllFollowersBeforeCommit() {
        journal.lastIndex = 7;
        guard.syncBeforeCommit(1, 7);
        guard.syncBeforeCommit(1, 7);

        assertThat(journal.syncedIndexes).containsExactly(7L);
        assertThat(durableIndexes).containsExactly(7L);
        assertThat(guard.fsyncCount()).isEqualTo(1);
    }

    @Test
    void syncsAgainInNewTermBecauseLogMayBeTruncated() {
        journal.lastIndex = 7;
        guard.syncBeforeCommit(1, 7);
        journal.lastIndex = 5;
        guard.syncBeforeCommit(2, 5);

        assertThat(journal.syncedIndexes).containsExactly(7L, 5L);
    }

    @Test
    void followerAlwaysSyncsBeforeAcknowledging() {
        journal.lastIndex = 7;
        guard.syncBeforeAck(1);
        guard.syncBeforeAck(1);

        assertThat(journal.syncedIndexes).hasSize(2);
    }

    @Test
    void oneFsyncCoversAllAppendedEntries() {
        journal.lastIndex = 9;
        guard.onAppended();
        guard.syncBeforeApply(1, 4);
        guard.syncBeforeApply(1, 9);
        guard.syncBeforeApply(1, 10);

        assertThat(journal.syncedIndexes).hasSize(2);
        assertThat(durableIndexes)
                .as("only applied indexes are reported, since later entries may be truncated")
                .containsExactly(4L, 10L);
    }

    @Test
    void stopsProcessWhenFsyncFails() {
        journal.broken = true;

        assertThatThrownBy(() -> guard.syncBeforeAck(1)).isInstanceOf(IllegalStateException.class);
        assertThat(fatalErrors).hasSize(1);
        assertThat(durableIndexes).isEmpty();
        assertThat(guard.isDurable(1, 0)).isFalse();
    }

    private static final class FakeJournal implements FsyncGuard.SyncableJournal {
        private final List<Long> syncedIndexes = new ArrayList<>();
        private long lastIndex;
        private boolean broken;

        @Override
        public long lastIndex() {
            return lastIndex;
        }

        @Override
        public void force() {
            if (broken) {
                throw new IllegalStateException("input/output error");
            }
            syncedIndexes.add(lastIndex);
        }
    }
}
