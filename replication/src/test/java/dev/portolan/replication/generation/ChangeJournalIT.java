package dev.portolan.replication.generation;

import static dev.portolan.replication.generation.StoreFixture.awaitSettled;
import static dev.portolan.replication.generation.StoreFixture.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.volume.Generation;
import dev.portolan.replication.linux.ProcessFiles;
import dev.portolan.replication.pages.StoreBudget;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks that a pause which visits only the journaled paths misses no change. */
@Timeout(120)
class ChangeJournalIT {
    private static final int UNCHANGED_FILES = 1500;

    @TempDir Path directory;
    private StoreFixture fixture;

    @BeforeEach
    void createVolume() throws IOException {
        fixture = new StoreFixture(directory);
        assumeTrue(StoreFixture.isRoot(), "fanotify needs root");
        assumeTrue(
                List.of("ext4", "xfs").contains(Files.getFileStore(directory).type()),
                "needs ext4 or XFS");
        for (int i = 0; i < UNCHANGED_FILES; i++) {
            Files.createFile(fixture.volume.resolve("unchanged-" + i));
        }
    }

    @Test
    void thePauseVisitsNoUnchangedFile() throws IOException {
        shell(fixture.volume, "mkdir -p a/b; echo 1 | tee a/b/changed a/b/same a/deleted");
        awaitSettled();

        try (var heap = StoreBudget.of(directory).heap().open(StoreFixture.GROUP.namespace());
                var journal = new ChangeJournal(Set.of("data"), heap);
                var digester = new FileDigester(fixture.store.pages());
                var clones =
                        new FileClones(
                                new KeptClones(heap), Map.of("data", fixture.volume), 1, digester);
                var manifest =
                        new ManifestWriter(Files.createFile(directory.resolve("manifest")), heap)) {
            journal.restart(Map.of("data", fixture.volume));
            manifest.writeHeader(
                    new ManifestReader.Header(
                            StoreFixture.GROUP,
                            new GenerationId(StoreFixture.EPOCH, new Generation(1)),
                            Instant.EPOCH,
                            false));
            ScanResult preCopy =
                    new VolumeScanner(
                                    new VolumeScanner.Tools(
                                            digester, new BusyFiles(), clones, heap),
                                    ManifestReader.open(Optional.empty()),
                                    new ChangeStamps(heap),
                                    manifest,
                                    ChangedPaths.all(Set.of("data")),
                                    /* paused= */ false)
                            .scan(Map.of("data", fixture.volume), directory.resolve("manifest"));
            manifest.endEntries();
            shell(fixture.volume, "echo 2 > a/b/changed; rm a/deleted; touch new");

            journal.catchUp(preCopy);
            ChangedPaths changes = journal.finish(preCopy, Optional.of(List.of()));

            EntryPath root = EntryPath.root("data");
            assertThat(changes.isReplaced(root)).isFalse();
            assertThat(changes.namesIn(root)).containsExactly("a", "new");
            assertThat(changes.namesIn(root.child("a"))).containsExactly("b", "deleted");
            assertThat(changes.namesIn(root.child("a").child("b"))).containsExactly("changed");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void randomChangesAfterThePreCopyAreAllInTheSnapshot(long seed) throws IOException {
        ExternalPrograms.require("setfattr");
        ExternalPrograms.require("setfacl");
        var tree = new RandomTree(seed);
        shell(fixture.volume, tree.nextScript(120));
        for (int round = 0; round < 3; round++) {
            awaitSettled();
            String script = tree.nextScript(25);
            snapshotAfter(() -> shell(fixture.volume, script));
        }
    }

    @Test
    void directoriesAndLinksMayBeRenamedAndReplaced() throws IOException {
        shell(
                fixture.volume,
"""
mkdir -p away/sub back/sub reused/sub swapped holder; for d in */; do echo $d > $d/f; done
echo x | tee linked hidden turns; ln linked holder/second; ln linked third
""");
        awaitSettled();

        snapshotAfter(() ->
                shell(
                        fixture.volume,
"""
mv away far; echo y > far/sub/new; mv back gone; echo y >> gone/f; mv gone back
rm -r reused; mkdir reused; rm -r swapped; echo y > swapped; rm turns; mkdir turns; touch turns/f
mv holder a-holder; rm linked; ln hidden brief; echo y >> brief; rm brief; chmod 711 .
"""));
    }

    @Test
    @SuppressWarnings("MustBeClosedChecker") // The test closes one mapping in the middle.
    void storesToAMappingAreNoticedWhetherOrNotItEndsBeforeThePause() throws IOException {
        try (Arena kept = Arena.ofConfined()) {
            Arena closed = Arena.ofConfined();
            List<MemorySegment> mappings = List.of(map("kept", kept), map("closed", closed));
            awaitSettled();

            snapshotAfter(() -> {
                mappings.forEach(mapping -> mapping.set(ValueLayout.JAVA_BYTE, 1, (byte) 2));
                closed.close();
            });
        }
    }

    @Test
    void aFileThatIsOpenForWritingIsListed() throws IOException {
        Path file = fixture.volume.resolve("unchanged-1");
        long inode = (long) Files.getAttribute(file, "unix:ino");
        long self = ProcessHandle.current().pid();
        try (var _ = FileChannel.open(file)) {
            assertThat(ProcessFiles.writableInodes(self)).doesNotContain(inode);
        }
        try (var _ = FileChannel.open(file, StandardOpenOption.WRITE)) {
            assertThat(ProcessFiles.writableInodes(self)).contains(inode);
        }
    }

    @Test
    void anOverflowOfTheQueueCostsAFullPass() throws IOException {
        awaitSettled();

        snapshotAfter(() -> {
            for (int i = 0; i < 20_000; i++) {
                Files.delete(Files.createFile(directory.resolve("noise-" + i)));
            }
            Files.writeString(fixture.volume.resolve("unchanged-7"), "its event is lost");
        });
    }

    private MemorySegment map(String name, Arena arena) throws IOException {
        Path file = Files.write(fixture.volume.resolve(name), new byte[4096]);
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            MemorySegment mapping = channel.map(FileChannel.MapMode.READ_WRITE, 0, 4096, arena);
            mapping.set(ValueLayout.JAVA_BYTE, 0, (byte) 1);
            return mapping;
        }
    }

    private void snapshotAfter(StoreFixture.FileAction lateChanges) throws IOException {
        fixture.snapshot(() -> {
            StoreFixture.run(lateChanges);
            return WritePause.paused(
                    Instant.EPOCH,
                    false,
                    Optional.of(List.of(ProcessHandle.current().pid())),
                    () -> {});
        });
        fixture.assertComesBackFrom(fixture.store);
    }
}
