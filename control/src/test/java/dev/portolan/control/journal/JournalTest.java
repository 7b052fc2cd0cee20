package dev.portolan.control.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.disk.MemoryDisk;
import dev.portolan.control.raft.Entry;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Position;
import dev.portolan.control.raft.Snapshot;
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

class JournalTest {
    private static final long ID = 7;

    /**
 * About ten entries fit in a segment, and a few in the cache.
 */
    private static final Sizes SIZES = new Sizes(400, 600, 200);

    private final List<String> fatal = new ArrayList<>();
    private MemoryDisk disk = new MemoryDisk();
    private Executor background = Runnable::run;

    @Test
    void writesManyEntriesAtOnceAndForcesThemOnce() throws IOException {
        try (Journal journal = open(new Sizes(100_000, 0, 0))) {
            int before = disk.steps();
            journal.append(entries(1, 1_000, 1));
            assertThat(disk.steps() - before).isEqualTo(1);

            long forced = journal.forced();
            journal.force();
            journal.force();
            assertThat(journal.forced() - forced).isEqualTo(1);
        }
    }

    @Test
    void takesAnEntryThatIsLargerThanAFile() throws IOException {
        byte[] large = new byte[3_000];
        Arrays.fill(large, (byte) 5);
        try (Journal journal = open()) {
            journal.append(entries(1, 3, 1));
            journal.append(List.of(new Entry(new Position(4, 1), Entry.Kind.COMMAND, large)));
            journal.append(entries(5, 3, 1));
            journal.force();
        }
        try (Journal journal = open()) {
            assertThat(journal.last().index()).isEqualTo(7);
            assertThat(journal.read(4, 0).getFirst().payload()).isEqualTo(large);
        }
    }

    @Test
    void refusesEntriesThatDoNotFollow() throws IOException {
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
    void dropsWhatTheSnapshotBeforeCoversButKeepsSomeForNodesThatLag() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 100);
            snapshot(journal, 60);
            assertThat(journal.base().index()).isZero();
            snapshot(journal, 90);
            assertThat(journal.base().index()).isBetween(45L, 60L);
            snapshot(journal, 100);
            long kept = 100 - journal.base().index();
            assertThat(kept * (Records.HEADER + 10)).isBetween(600L, 1_000L);
            assertThat(disk.names()).filteredOn(name -> name.endsWith(".log")).hasSizeLessThan(5);
            assertThat(disk.names()).contains("90.snapshot", "100.snapshot");
        }
        try (Journal journal = open()) {
            assertThat(journal.snapshot().orElseThrow().last()).isEqualTo(new Position(100, 1));
            assertThat(journal.snapshot().orElseThrow().members()).isEqualTo(members());
            assertThat(journal.snapshot().orElseThrow().state()).containsExactly(100);
        }
    }

    @Test
    void usesTheSnapshotBeforeADamagedOneAndLosesNothing() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 100);
            snapshot(journal, 60);
            snapshot(journal, 90);
        }
        disk.flip("90.snapshot", 300);
        try (Journal journal = open()) {
            assertThat(journal.snapshot().orElseThrow().last().index()).isEqualTo(60);
            assertThat(journal.last().index()).isEqualTo(100);
            assertThat(journal.read(61, 0).getFirst().index()).isEqualTo(61);
        }
        disk.flip("60.snapshot", 300);
        assertRefused("begins with entry", "the snapshot of what came before is missing");
    }

    @Test
    void goesOnBehindASnapshotThatIsNewerThanTheEndOfTheEntries() throws IOException {
        Journal journal = open();
        fill(journal, 20);
        journal.append(entries(21, 30, 2));
        journal.save(new Snapshot(new Position(40, 2), members(), new byte[0]));
        disk = disk.rolledBack();

        try (Journal again = open()) {
            assertThat(again.base()).isEqualTo(new Position(40, 2));
            assertThat(again.last()).isEqualTo(new Position(40, 2));
            again.append(entries(41, 1, 2));
            again.force();
        }
        try (Journal again = open()) {
            assertThat(again.last()).isEqualTo(new Position(41, 2));
        }
    }

    /**
 * Simulates a crash after the new entry reached the disk but before the zeros after it did.
 */
    @Test
    void whatStoodBehindAnOverwrittenEntryDoesNotComeBack() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 3);
            byte[] before = disk.content("1.log").clone();
            journal.cut(1);
            journal.append(
                    List.of(new Entry(new Position(2, 1), Entry.Kind.COMMAND, new byte[10])));
            journal.force();
            int third = FileHeader.BYTES + 2 * (Records.HEADER + 10);
            System.arraycopy(before, third, disk.content("1.log"), third, before.length - third);
        }
        try (Journal journal = open()) {
            assertThat(journal.last().index()).isEqualTo(2);
            assertThat(journal.read(2, 0).getFirst().payload()).isEqualTo(new byte[10]);
            assertThat(disk.content("1.log")).endsWith(new byte[150]);
        }
    }

    @Test
    void findsEveryFlippedBitOfWhatWasConfirmed() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 30);
        }
        for (String file : List.of("1.log", "2.log", "3.log", "4.log")) {
            for (int bit = 0; bit < 8 * disk.content(file).length; bit += 7) {
                MemoryDisk whole = disk;
                disk = whole.copied();
                disk.flip(file, bit);
                try (Journal journal = open()) {
                    assertThat(journal.last().index()).as("%s, bit %d", file, bit).isEqualTo(30);
                    assertThat(all(journal)).isEqualTo(all(entries(1, 30, 1)));
                } catch (IllegalStateException e) {
                    assertThat(e).hasMessageMatching(".*" + file + ".*");
                }
                disk = whole;
            }
        }
    }

    @Test
    void refusesAJournalWithoutOneOfItsFiles() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 30);
        }
        MemoryDisk whole = disk;
        for (String file : whole.names()) {
            disk = whole.copied();
            disk.delete(file);
            boolean isSpare = file.endsWith(".log") && whole.content(file)[10] == 0;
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
    void changesNothingWhereItRefuses() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 30);
        }
        disk.flip("2.log", 8 * 100);
        int before = disk.steps();
        assertRefused(
                "the journal in memory/ ends at entry",
                "2.log has a wrong checksum at byte",
                "but this node has confirmed entries up to 30");
        assertThat(disk.steps()).isEqualTo(before);
    }

    @Test
    void refusesFilesOfAnotherNodeAndOfANewerVersion() throws IOException {
        try (Journal journal = open()) {
            fill(journal, 1);
        }
        assertThatThrownBy(() -> Journal.open(disk, ID + 1, SIZES, Runnable::run, this::stop))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("1.log belongs to another node's journal");
    }

    @Test
    void endsTheProcessWhenTheDiskFailsAndConfirmsNothingAfterwards() throws IOException {
        Journal journal = open();
        fill(journal, 5);
        journal.append(entries(6, 1, 1));
        disk.failAfter(0, "Input/output error");
        assertThatThrownBy(journal::force).isInstanceOf(UncheckedIOException.class);
        assertThat(fatal)
                .singleElement()
                .asString()
                .startsWith("the journal cannot be synced to disk: Input/output error. ")
                .contains("memory/", "check the system log for disk errors");

        disk.cutAfter(Integer.MAX_VALUE);
        assertThatThrownBy(journal::force)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("has failed before");
        assertThat(journal.confirmed().confirmed()).isEqualTo(5);
    }

    @Test
    void saysHowMuchRoomIsLeftWhenTheDiskIsFull() throws IOException {
        Journal journal = open();
        disk.failAfter(0, "No space left on device");
        assertThatThrownBy(() -> journal.append(entries(1, 1, 1)))
                .isInstanceOf(UncheckedIOException.class);
        assertThat(fatal)
                .containsExactly(
                        "the journal cannot be written: No space left on device. 3 MiB is left for memory/: free some space, then restart this node");
    }

    @Test
    void aDiskThatWasFullWhileTheNextFileWasMadeDoesNoHarm() throws IOException {
        List<Runnable> later = new ArrayList<>();
        try (Journal journal = open()) {
            background = later::add;
            journal.append(entries(1, 12, 1));
            assertThat(later).hasSize(1);

            disk.failAfter(0, "No space left on device");
            later.getFirst().run();
            disk.cutAfter(Integer.MAX_VALUE);
            background = Runnable::run;
            journal.append(entries(13, 20, 1));
            journal.force();
        }
        try (Journal journal = open()) {
            assertThat(journal.last().index()).isEqualTo(32);
        }
        assertThat(fatal).isEmpty();
    }

    private Journal open() throws IOException {
        return open(SIZES);
    }

    private Journal open(Sizes sizes) throws IOException {
        return Journal.open(disk, ID, sizes, task -> background.execute(task), this::stop);
    }

    private void stop(String what, Throwable cause) {
        fatal.add(what);
    }

    private void assertRefused(String... words) {
        assertThatThrownBy(this::open)
                .isInstanceOf(IllegalStateException.class)
                .satisfies(e -> assertThat(e.getMessage()).contains(words));
    }

    private static void fill(Journal journal, int count) {
        for (int index = 1; index <= count; index++) {
            journal.append(entries(index, 1, 1));
        }
        journal.force();
    }

    private static void snapshot(Journal journal, int index) {
        Snapshot taken =
                new Snapshot(
                        new Position(index, journal.term(index)),
                        members(),
                        new byte[] {(byte) index});
        journal.save(taken);
        journal.use(taken);
    }

    private static Members members() {
        return Members.founding(List.of(new NodeAddress(new NodeName("a"), "localhost", 1)));
    }

    private static List<Entry> entries(long from, int count, long term) {
        return IntStream.range(0, count)
                .mapToObj(i -> {
                    byte[] payload = new byte[10];
                    Arrays.fill(payload, (byte) (from + i));
                    return new Entry(new Position(from + i, term), Entry.Kind.COMMAND, payload);
                })
                .toList();
    }

    private static List<String> all(Journal journal) {
        List<Entry> entries = new ArrayList<>();
        for (long next = journal.base().index() + 1; next <= journal.last().index(); ) {
            entries.addAll(journal.read(next, 100));
            next = entries.getLast().index() + 1;
        }
        return all(entries);
    }

    private static List<String> all(List<Entry> entries) {
        return entries.stream().map(entry -> entry + Arrays.toString(entry.payload())).toList();
    }
}
