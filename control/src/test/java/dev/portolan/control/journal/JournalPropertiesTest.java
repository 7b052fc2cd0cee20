package dev.portolan.control.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.disk.MemoryDisk;
import dev.portolan.control.raft.Entry;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Position;
import dev.portolan.control.raft.Snapshot;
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
 * A model-based test: applies random operations to a journal and to a map, with power losses at random points.
 */
class JournalPropertiesTest {
    private static final int STEPS = 100;
    private static final Members MEMBERS =
            Members.founding(List.of(new NodeAddress(new NodeName("a"), "localhost", 1)));

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void whatWasForcedSurvivesPowerCutsAndNothingAppearsThatWasNotWritten(long seed)
            throws IOException {
        new Story(new Random(seed)).run();
    }

    private static final class Story {
        private final Random random;
        private final Sizes sizes;
        private final boolean isInSectors;
        private MemoryDisk disk = new MemoryDisk();
        private Journal journal;

        /**
 * The model: the expected entries by index.
 */
        private final TreeMap<Long, Entry> entries = new TreeMap<>();

        /**
 * Entries discarded by the last power loss, which a leader would resend.
 */
        private List<Entry> lost = List.of();

        /**
 * Maps each entry's ID, stored in its payload, to the ID of the entry it was appended after.
 */
        private final Map<Long, Long> before = new HashMap<>();

        private Position last = Position.START;
        private long term = 1;

        /**
 * Entries up to this index must survive a power loss.
 */
        private long safe;

        private Position snapshot = Position.START;

        /**
 * The snapshot being written, which may or may not survive a power loss.
 */
        private Position coming = Position.START;

        Story(Random random) throws IOException {
            this.random = random;
            this.sizes =
                    new Sizes(
                            256 + random.nextInt(2_000),
                            random.nextInt(4_000),
                            random.nextInt(1_000));
            this.isInSectors = random.nextBoolean();
            this.journal = open();
        }

        private Journal open() throws IOException {
            return Journal.open(
                    disk,
                    7,
                    sizes,
                    Runnable::run,
                    (what, cause) -> {
                        throw new AssertionError(what, cause);
                    });
        }

        void run() throws IOException {
            for (int step = 0; step < STEPS; step++) {
                boolean isCut = random.nextInt(6) == 0;
                if (isCut) {
                    disk.cutAfter(random.nextInt(12));
                }
                try {
                    act();
                } catch (MemoryDisk.PowerCut e) {
                    assertThat(isCut).isTrue();
                }
                if (isCut) {
                    disk = disk.restarted(random);
                    journal = open();
                    accept();
                }
                compare();
            }
        }

        private void act() throws IOException {
            switch (random.nextInt(14)) {
                case 0, 1, 2, 3 -> append(fresh());
                case 4 -> append(lost);
                case 5, 6 -> {
                    journal.force();
                    safe = last.index();
                }
                case 7 -> cut(between(snapshot.index(), last.index()));
                case 8, 9, 10 -> compact();
                case 11 -> restart();
                case 12 -> {
                    journal.close();
                    journal = open();
                    safe = last.index();
                }
                default -> {
                    disk = disk.copied();
                    journal = open();
                    safe = last.index();
                }
            }
        }

        private List<Entry> fresh() {
            List<Entry> fresh = new ArrayList<>();
            Position end = last;
            for (int i = random.nextInt(6); i >= 0; i--) {
                term += random.nextInt(5) / 4;
                end = new Position(end.index() + 1, term);
                ByteBuffer payload =
                        ByteBuffer.allocate(length()).putLong(before.size() + fresh.size() + 1);
                fresh.add(new Entry(end, Entry.Kind.COMMAND, payload.array()));
            }
            return fresh;
        }

        /**
 * Picks a length. Sector-aligned records are the hardest to distinguish from stale data.
 */
        private int length() {
            return isInSectors
                    ? MemoryDisk.SECTOR * (2 + random.nextInt(3)) - Records.HEADER
                    : Long.BYTES + random.nextInt(200);
        }

        private void append(List<Entry> more) {
            lost = List.of();
            for (Entry entry : more) {
                long previous = entries.isEmpty() ? 0 : number(entries.lastEntry().getValue());
                before.putIfAbsent(number(entry), previous);
                entries.put(entry.index(), entry);
                last = entry.position();
            }
            journal.append(more);
        }

        private void cut(long index) {
            lost = List.of();
            safe = Math.min(safe, index);
            last = new Position(index, journal.term(index));
            entries.tailMap(index, false).clear();
            journal.cut(index);
        }

        private void compact() {
            long index = between(snapshot.index(), last.index());
            if (index > snapshot.index()) {
                coming = new Position(index, journal.term(index));
                Snapshot taken = new Snapshot(coming, MEMBERS, new byte[random.nextInt(50)]);
                journal.save(taken);
                snapshot = coming;
                journal.use(taken);
            }
        }

        /**
 * Installs a snapshot that is past the end of the log or conflicts with it.
 */
        private void restart() {
            term++;
            coming = new Position(between(snapshot.index(), last.index() + 5) + 1, term);
            lost = List.of();
            journal.restart(new Snapshot(coming, MEMBERS, new byte[0]));
            begin(coming);
        }

        private void begin(Position base) {
            snapshot = base;
            last = base;
            safe = base.index();
            entries.clear();
        }

        /**
 * Checks that the state after a power loss is a legal outcome, and updates the model to match.
 */
        private void accept() {
            Position found = journal.snapshot().map(Snapshot::last).orElse(Position.START);
            assertThat(found).isIn(snapshot, coming);
            boolean isNew = !found.equals(snapshot);
            snapshot = found;
            if (isNew && !found.equals(position(found.index()))) {
                assertThat(journal.last()).isEqualTo(found);
                begin(found);
                return;
            }
            assertThat(journal.last().index()).isGreaterThanOrEqualTo(safe);
            List<Entry> behind =
                    new ArrayList<>(entries.tailMap(journal.last().index(), false).values());
            long known = Math.max(safe, journal.base().index());
            entries.tailMap(known, false).clear();
            for (long index = known + 1; index <= journal.last().index(); index++) {
                Entry entry = journal.read(index, 0).getFirst();
                if (!entries.isEmpty()) {
                    assertThat(before.get(number(entry)))
                            .isEqualTo(number(entries.lastEntry().getValue()));
                }
                assertThat(before).containsKey(number(entry));
                entries.put(index, entry);
            }
            last = journal.last();
            safe = last.index();
            boolean isNext =
                    !behind.isEmpty()
                            && !entries.isEmpty()
                            && before.get(number(behind.getFirst()))
                                    .equals(number(entries.lastEntry().getValue()));
            lost = isNext ? behind : List.of();
        }

        private Position position(long index) {
            Entry entry = entries.get(index);
            return entry == null ? Position.START : entry.position();
        }

        private void compare() {
            assertThat(journal.last()).isEqualTo(last);
            assertThat(journal.base().index()).isLessThanOrEqualTo(snapshot.index());
            assertThat(journal.snapshot().map(Snapshot::last).orElse(Position.START))
                    .isEqualTo(snapshot);
            long next = journal.base().index() + 1;
            while (next <= last.index()) {
                int most = random.nextInt(1_000);
                List<Entry> read = journal.read(next, most);
                assertThat(read).isNotEmpty();
                assertThat(read.size() == 1 || read.stream().mapToInt(Entry::size).sum() <= most)
                        .isTrue();
                for (Entry entry : read) {
                    Entry expected = entries.get(next);
                    assertThat(entry.position()).isEqualTo(expected.position());
                    assertThat(entry.payload()).isEqualTo(expected.payload());
                    assertThat(journal.term(next)).isEqualTo(expected.term());
                    next++;
                }
            }
        }

        private long between(long from, long to) {
            return from + random.nextLong(to - from + 1);
        }

        private static long number(Entry entry) {
            return ByteBuffer.wrap(entry.payload()).getLong();
        }
    }
}
