package dev.portolan.control.raft.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftSnapshot;
import dev.portolan.control.raft.disk.MemoryDisk;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/**
 * Tests Raft's write-ahead log on an in-memory disk. Opening must fail if synced entries are lost.
 * Only the preallocated spare segment and the file {@code committed}, a hint for the commit index,
 * may be missing. Compaction stops at the previous snapshot, which remains a fallback for the
 * newest.
 */
class JournalTest {
    private static final long DISK_ID = 7;

    /** About ten entries fit in a segment, and a few in the cache. */
    private static final JournalSizes SIZES = new JournalSizes(400, 600, 200);

    private final List<String> fatalMessages = new ArrayList<>();
    private MemoryDisk disk = new MemoryDisk();
    private Executor background = Runnable::run;

    @Test
    void appendsBatchWithOneWriteAndOneSync() throws IOException {
        try (Journal journal = open(new JournalSizes(100_000, 0, 0))) {
            int before = disk.operationCount();
            journal.append(entries(1, 1_000, 1));
            assertThat(disk.operationCount() - before).isEqualTo(1);

            long syncsBefore = journal.syncCount();
            journal.sync();
            journal.sync();
            assertThat(journal.syncCount() - syncsBefore).isEqualTo(1);
        }
    }

    @Test
    void storesEntryLargerThanSegment() throws IOException {
        byte[] large = new byte[3_000];
        Arrays.fill(large, (byte) 5);
        try (Journal journal = open()) {
            journal.append(entries(1, 3, 1));
            journal.append(
                    List.of(new LogEntry(new LogPosition(4, 1), LogEntry.Kind.COMMAND, large)));
            journal.append(entries(5, 3, 1));
            journal.sync();
        }
        try (Journal journal = open()) {
            assertThat(journal.last().index()).isEqualTo(7);
            assertThat(journal.read(4, 0).getFirst().payload()).isEqualTo(large);
        }
    }

    @Test
    void rejectsAppendWithGapAndReadPastEnd() throws IOException {
        try (Journal journal = open()) {
            assertThatThrownBy(() -> journal.append(entries(2, 1, 1)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("COMMAND@2/1 cannot follow");
            assertThatThrownBy(() -> journal.read(1, 1))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("there is no entry 1");
        }
    }

    @Test
    void compactsUpToPreviousSnapshotAndRetainsRecentEntries() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 100);
            takeSnapshot(journal, 60);
            assertThat(journal.base().index()).isZero();
            takeSnapshot(journal, 90);
            assertThat(journal.base().index()).isBetween(45L, 60L);
            takeSnapshot(journal, 100);
            long retainedEntries = 100 - journal.base().index();
            assertThat(retainedEntries * (JournalRecordCodec.HEADER_BYTES + 10))
                    .isBetween(600L, 1_000L);
            assertThat(disk.listFiles())
                    .filteredOn(name -> name.endsWith(".log"))
                    .hasSizeLessThan(5);
            assertThat(disk.listFiles()).contains("90.snapshot", "100.snapshot");
        }
        try (Journal journal = open()) {
            assertThat(journal.snapshot().orElseThrow().lastIncluded())
                    .isEqualTo(new LogPosition(100, 1));
            assertThat(journal.snapshot().orElseThrow().membership()).isEqualTo(membership());
            assertThat(journal.snapshot().orElseThrow().data()).containsExactly(100);
        }
    }

    @Test
    void fallsBackToPreviousSnapshotWhenNewestIsCorrupt() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 100);
            takeSnapshot(journal, 60);
            takeSnapshot(journal, 90);
        }
        disk.flipBit("90.snapshot", 300);
        try (Journal journal = open()) {
            assertThat(journal.snapshot().orElseThrow().lastIncluded().index()).isEqualTo(60);
            assertThat(journal.last().index()).isEqualTo(100);
            assertThat(journal.read(61, 0).getFirst().index()).isEqualTo(61);
        }
        disk.flipBit("60.snapshot", 300);
        assertOpenFails("starts at entry", "the snapshot of the earlier entries is missing");
    }

    @Test
    void continuesAfterSnapshotThatIsAheadOfLog() throws IOException {
        Journal journal = open();
        fill(journal, 20);
        journal.append(entries(21, 30, 2));
        journal.saveSnapshot(new RaftSnapshot(new LogPosition(40, 2), membership(), new byte[0]));
        disk = disk.withOnlySyncedData();

        try (Journal reopened = open()) {
            assertThat(reopened.base()).isEqualTo(new LogPosition(40, 2));
            assertThat(reopened.last()).isEqualTo(new LogPosition(40, 2));
            reopened.append(entries(41, 1, 2));
            reopened.sync();
        }
        try (Journal reopened = open()) {
            assertThat(reopened.last()).isEqualTo(new LogPosition(41, 2));
        }
    }

    /** Simulates a crash after the new entry reached the disk but before the zeros after it did. */
    @Test
    void truncatedEntriesDoNotReappear() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 3);
            byte[] before = disk.content("1.log").clone();
            journal.truncateAfter(1);
            journal.append(
                    List.of(
                            new LogEntry(
                                    new LogPosition(2, 1), LogEntry.Kind.COMMAND, new byte[10])));
            journal.sync();
            int third = JournalSegmentHeader.BYTES + 2 * (JournalRecordCodec.HEADER_BYTES + 10);
            System.arraycopy(before, third, disk.content("1.log"), third, before.length - third);
        }
        try (Journal journal = open()) {
            assertThat(journal.last().index()).isEqualTo(2);
            assertThat(journal.read(2, 0).getFirst().payload()).isEqualTo(new byte[10]);
            assertThat(disk.content("1.log")).endsWith(new byte[150]);
        }
    }

    @Test
    void detectsBitFlipsInAcknowledgedEntries() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 30);
        }
        for (String file : List.of("1.log", "2.log", "3.log", "4.log")) {
            for (int bit = 0; bit < 8 * disk.content(file).length; bit += 7) {
                MemoryDisk intact = disk;
                disk = intact.afterProcessCrash();
                disk.flipBit(file, bit);
                try (Journal journal = open()) {
                    assertThat(journal.last().index()).as("%s, bit %d", file, bit).isEqualTo(30);
                    assertThat(describeEntries(journal))
                            .isEqualTo(describeEntries(entries(1, 30, 1)));
                } catch (IllegalStateException e) {
                    assertThat(e).hasMessageMatching(".*" + file + ".*");
                }
                disk = intact;
            }
        }
    }

    @Test
    void rejectsJournalWithMissingFile() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 30);
        }
        MemoryDisk intact = disk;
        for (String file : intact.listFiles()) {
            disk = intact.afterProcessCrash();
            disk.delete(file);
            boolean isSpare = file.endsWith(".log") && intact.content(file)[10] == 0;
            if (isSpare || file.equals("committed")) {
                open().close();
            } else {
                assertThatThrownBy(this::open)
                        .as(file)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("remove this node from the control cluster");
            }
        }
    }

    @Test
    void leavesCorruptJournalUnmodified() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 30);
        }
        disk.flipBit("2.log", 8 * 100);
        int before = disk.operationCount();
        assertOpenFails(
                "the journal in memory/ ends at entry",
                "2.log has a wrong checksum at byte",
                "but this node has confirmed entries up to 30");
        assertThat(disk.operationCount()).isEqualTo(before);
    }

    @Test
    void rejectsSegmentsOfAnotherNode() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 1);
        }
        assertThatThrownBy(() -> Journal.open(disk, DISK_ID + 1, SIZES, Runnable::run, this::stop))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("1.log belongs to another node's journal");
    }

    @Test
    void stopsProcessAndAcknowledgesNothingAfterDiskError() throws IOException {
        Journal journal = open();
        fill(journal, 5);
        journal.append(entries(6, 1, 1));
        disk.failAfter(0, "Input/output error");
        assertThatThrownBy(journal::sync).isInstanceOf(UncheckedIOException.class);
        assertThat(fatalMessages)
                .singleElement()
                .asString()
                .startsWith("the journal cannot be synced to disk: Input/output error. ")
                .contains("memory/", "check the system log for disk errors");

        disk.losePowerAfter(Integer.MAX_VALUE);
        assertThatThrownBy(journal::sync)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("has failed before");
        assertThat(journal.durableIndex().index()).isEqualTo(5);
    }

    @Test
    void reportsFreeSpaceWhenDiskIsFull() throws IOException {
        Journal journal = open();
        disk.failAfter(0, "No space left on device");
        assertThatThrownBy(() -> journal.append(entries(1, 1, 1)))
                .isInstanceOf(UncheckedIOException.class);
        assertThat(fatalMessages)
                .containsExactly(
                        "the journal cannot be written: No space left on device. 3 MiB is left for"
                                + " memory/: free some space, then restart this node");
    }

    @Test
    void retriesPreallocationThatFailedOnFullDisk() throws IOException {
        List<Runnable> deferredTasks = new ArrayList<>();
        try (Journal journal = open()) {
            background = deferredTasks::add;
            journal.append(entries(1, 12, 1));
            assertThat(deferredTasks).hasSize(1);

            disk.failAfter(0, "No space left on device");
            deferredTasks.getFirst().run();
            disk.losePowerAfter(Integer.MAX_VALUE);
            background = Runnable::run;
            journal.append(entries(13, 20, 1));
            journal.sync();
        }
        try (Journal journal = open()) {
            assertThat(journal.last().index()).isEqualTo(32);
        }
        assertThat(fatalMessages).isEmpty();
    }

    private Journal open() throws IOException {
        return open(SIZES);
    }

    private Journal open(JournalSizes sizes) throws IOException {
        return Journal.open(disk, DISK_ID, sizes, task -> background.execute(task), this::stop);
    }

    private void stop(String description, Throwable cause) {
        fatalMessages.add(description);
    }

    private void assertOpenFails(String... fragments) {
        assertThatThrownBy(this::open)
                .isInstanceOf(IllegalStateException.class)
                .satisfies(e -> assertThat(e.getMessage()).contains(fragments));
    }

    private static void fill(Journal journal, int count) {
        for (int index = 1; index <= count; index++) {
            journal.append(entries(index, 1, 1));
        }
        journal.sync();
    }

    private static void takeSnapshot(Journal journal, int index) {
        RaftSnapshot newSnapshot =
                new RaftSnapshot(
                        new LogPosition(index, journal.term(index)),
                        membership(),
                        new byte[] {(byte) index});
        journal.saveSnapshot(newSnapshot);
        journal.compact(newSnapshot);
    }

    private static RaftMembership membership() {
        return RaftMembership.initial(List.of(new NodeAddress(new NodeName("a"), "localhost", 1)));
    }

    private static List<LogEntry> entries(long from, int count, long term) {
        return IntStream.range(0, count)
                .mapToObj(i -> {
                    byte[] payload = new byte[10];
                    Arrays.fill(payload, (byte) (from + i));
                    return new LogEntry(
                            new LogPosition(from + i, term), LogEntry.Kind.COMMAND, payload);
                })
                .toList();
    }

    private static List<String> describeEntries(Journal journal) {
        List<LogEntry> entries = new ArrayList<>();
        for (long next = journal.base().index() + 1; next <= journal.last().index(); ) {
            entries.addAll(journal.read(next, 100));
            next = entries.getLast().index() + 1;
        }
        return describeEntries(entries);
    }

    private static List<String> describeEntries(List<LogEntry> entries) {
        return entries.stream().map(entry -> entry + Arrays.toString(entry.payload())).toList();
    }
}
