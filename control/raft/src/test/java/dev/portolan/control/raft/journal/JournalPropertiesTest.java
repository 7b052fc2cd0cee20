package dev.portolan.control.raft.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftSnapshot;
import dev.portolan.control.raft.disk.MemoryDisk;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A model-based test: applies random operations to a journal and to a map, with power losses at
 * random points.
 */
class JournalPropertiesTest {
    private static final int STEPS = 100;
    private static final RaftMembership MEMBERS =
            RaftMembership.initial(List.of(new NodeAddress(new NodeName("a"), "localhost", 1)));

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void powerLossKeepsSyncedEntriesAndInventsNone(long seed) throws IOException {
        new Scenario(new Random(seed)).run();
    }

    private static final class Scenario {
        private final Random random;
        private final JournalSizes sizes;
        private final boolean isSectorAligned;
        private MemoryDisk disk = new MemoryDisk();
        private Journal journal;

        /** The model: the expected entries by index. */
        private final TreeMap<Long, LogEntry> entries = new TreeMap<>();

        /** Entries discarded by the last power loss, which a leader would resend. */
        private List<LogEntry> lost = List.of();

        /**
         * Maps each entry's ID, stored in its payload, to the ID of the entry it was appended
         * after.
         */
        private final Map<Long, Long> predecessors = new HashMap<>();

        private LogPosition last = LogPosition.START;
        private long term = 1;

        /** Entries up to this index must survive a power loss. */
        private long durableIndex;

        private LogPosition snapshot = LogPosition.START;

        /** The snapshot being written, which may or may not survive a power loss. */
        private LogPosition pendingSnapshot = LogPosition.START;

        Scenario(Random random) throws IOException {
            this.random = random;
            this.sizes =
                    new JournalSizes(
                            256 + random.nextInt(2_000),
                            random.nextInt(4_000),
                            random.nextInt(1_000));
            this.isSectorAligned = random.nextBoolean();
            this.journal = open();
        }

        private Journal open() throws IOException {
            return Journal.open(
                    disk,
                    7,
                    sizes,
                    Runnable::run,
                    (description, cause) -> {
                        throw new AssertionError(description, cause);
                    });
        }

        void run() throws IOException {
            for (int step = 0; step < STEPS; step++) {
                boolean losesPower = random.nextInt(6) == 0;
                if (losesPower) {
                    disk.losePowerAfter(random.nextInt(12));
                }
                try {
                    runRandomOperation();
                } catch (MemoryDisk.PowerLossException e) {
                    assertThat(losesPower).isTrue();
                }
                if (losesPower) {
                    disk = disk.afterPowerLoss(random);
                    journal = open();
                    verifyRecovery();
                }
                assertMatchesModel();
            }
        }

        private void runRandomOperation() throws IOException {
            switch (random.nextInt(14)) {
                case 0, 1, 2, 3 -> append(newEntries());
                case 4 -> append(lost);
                case 5, 6 -> {
                    journal.sync();
                    durableIndex = last.index();
                }
                case 7 -> truncateAfter(randomBetween(snapshot.index(), last.index()));
                case 8, 9, 10 -> compact();
                case 11 -> installSnapshot();
                case 12 -> {
                    journal.close();
                    journal = open();
                    durableIndex = last.index();
                }
                default -> {
                    disk = disk.afterProcessCrash();
                    journal = open();
                    durableIndex = last.index();
                }
            }
        }

        private List<LogEntry> newEntries() {
            List<LogEntry> newEntries = new ArrayList<>();
            LogPosition end = last;
            for (int i = random.nextInt(6); i >= 0; i--) {
                term += random.nextInt(5) / 4;
                end = new LogPosition(end.index() + 1, term);
                ByteBuffer payload =
                        ByteBuffer.allocate(payloadLength())
                                .putLong(predecessors.size() + newEntries.size() + 1);
                newEntries.add(new LogEntry(end, LogEntry.Kind.COMMAND, payload.array()));
            }
            return newEntries;
        }

        /**
         * Picks a length. Sector-aligned records are the hardest to distinguish from stale data.
         */
        private int payloadLength() {
            return isSectorAligned
                    ? MemoryDisk.SECTOR_BYTES * (2 + random.nextInt(3))
                            - JournalRecordCodec.HEADER_BYTES
                    : Long.BYTES + random.nextInt(200);
        }

        private void append(List<LogEntry> batch) {
            lost = List.of();
            for (LogEntry entry : batch) {
                long previous = entries.isEmpty() ? 0 : entryId(entries.lastEntry().getValue());
                predecessors.putIfAbsent(entryId(entry), previous);
                entries.put(entry.index(), entry);
                last = entry.position();
            }
            journal.append(batch);
        }

        private void truncateAfter(long index) {
            lost = List.of();
            durableIndex = Math.min(durableIndex, index);
            last = new LogPosition(index, journal.term(index));
            entries.tailMap(index, false).clear();
            journal.truncateAfter(index);
        }

        private void compact() {
            long index = randomBetween(snapshot.index(), last.index());
            if (index > snapshot.index()) {
                pendingSnapshot = new LogPosition(index, journal.term(index));
                RaftSnapshot newSnapshot =
                        new RaftSnapshot(pendingSnapshot, MEMBERS, new byte[random.nextInt(50)]);
                journal.saveSnapshot(newSnapshot);
                snapshot = pendingSnapshot;
                journal.compact(newSnapshot);
            }
        }

        /** Installs a snapshot that is past the end of the log or conflicts with it. */
        private void installSnapshot() {
            term++;
            pendingSnapshot =
                    new LogPosition(randomBetween(snapshot.index(), last.index() + 5) + 1, term);
            lost = List.of();
            journal.installSnapshot(new RaftSnapshot(pendingSnapshot, MEMBERS, new byte[0]));
            resetModel(pendingSnapshot);
        }

        private void resetModel(LogPosition base) {
            snapshot = base;
            last = base;
            durableIndex = base.index();
            entries.clear();
        }

        /**
         * Checks that the state after a power loss is a legal outcome, and updates the model to
         * match.
         */
        private void verifyRecovery() {
            LogPosition recovered =
                    journal.snapshot().map(RaftSnapshot::lastIncluded).orElse(LogPosition.START);
            assertThat(recovered).isIn(snapshot, pendingSnapshot);
            boolean isNew = !recovered.equals(snapshot);
            snapshot = recovered;
            if (isNew && !recovered.equals(position(recovered.index()))) {
                assertThat(journal.last()).isEqualTo(recovered);
                resetModel(recovered);
                return;
            }
            assertThat(journal.last().index()).isGreaterThanOrEqualTo(durableIndex);
            List<LogEntry> missing =
                    new ArrayList<>(entries.tailMap(journal.last().index(), false).values());
            long verifiedIndex = Math.max(durableIndex, journal.base().index());
            entries.tailMap(verifiedIndex, false).clear();
            for (long index = verifiedIndex + 1; index <= journal.last().index(); index++) {
                LogEntry entry = journal.read(index, 0).getFirst();
                if (!entries.isEmpty()) {
                    assertThat(predecessors.get(entryId(entry)))
                            .isEqualTo(entryId(entries.lastEntry().getValue()));
                }
                assertThat(predecessors).containsKey(entryId(entry));
                entries.put(index, entry);
            }
            last = journal.last();
            durableIndex = last.index();
            boolean canResend =
                    !missing.isEmpty()
                            && !entries.isEmpty()
                            && predecessors
                                    .get(entryId(missing.getFirst()))
                                    .equals(entryId(entries.lastEntry().getValue()));
            lost = canResend ? missing : List.of();
        }

        private LogPosition position(long index) {
            LogEntry entry = entries.get(index);
            return entry == null ? LogPosition.START : entry.position();
        }

        private void assertMatchesModel() {
            assertThat(journal.last()).isEqualTo(last);
            assertThat(journal.base().index()).isLessThanOrEqualTo(snapshot.index());
            assertThat(journal.snapshot().map(RaftSnapshot::lastIncluded).orElse(LogPosition.START))
                    .isEqualTo(snapshot);
            long next = journal.base().index() + 1;
            while (next <= last.index()) {
                int maxBytes = random.nextInt(1_000);
                List<LogEntry> read = journal.read(next, maxBytes);
                assertThat(read).isNotEmpty();
                assertThat(
                                read.size() == 1
                                        || read.stream().mapToInt(LogEntry::sizeBytes).sum()
                                                <= maxBytes)
                        .isTrue();
                for (LogEntry entry : read) {
                    LogEntry expected = entries.get(next);
                    assertThat(entry.position()).isEqualTo(expected.position());
                    assertThat(entry.payload()).isEqualTo(expected.payload());
                    assertThat(journal.term(next)).isEqualTo(expected.term());
                    next++;
                }
            }
        }

        private long randomBetween(long from, long to) {
            return from + random.nextLong(to - from + 1);
        }

        private static long entryId(LogEntry entry) {
            return ByteBuffer.wrap(entry.payload()).getLong();
        }
    }
}
