package dev.portolan.chaos.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.chaos.disk.PowerCut.EntryDurability;
import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tests the preloaded library in isolation: a child process changes files and exits, and the test
 * then cuts the power.
 */
@Tag("slow")
class FaultyDiskIT {
    private static final PowerCut WORST_CASE =
            PowerCut.losingAll(EntryDurability.SYNCED_WITH_DIRECTORY);
    private static final PowerCut JOURNALED =
            PowerCut.losingAll(EntryDurability.SYNCED_WITH_ANY_SYNC);

    private static Optional<PreloadLibrary> library = Optional.empty();

    @TempDir private Path scratch;
    private FaultyDisk disk;
    private Path root;

    @BeforeAll
    static void buildPreloadLibrary(@TempDir Path directory) throws Exception {
        library = PreloadLibrary.build(Path.of("src/main/c/powercut.c"), directory);
    }

    @BeforeEach
    void createDisk() throws IOException {
        ExternalPrograms.require("gcc");
        assumeTrue(library.isPresent(), "simulated power cuts need Linux");
        disk =
                FaultyDisk.create(
                        library.orElseThrow(), scratch.resolve("disk"), scratch.resolve("side"));
        root = disk.directory();
    }

    @Test
    void keepsSyncedWritesAndLosesLaterOnes() throws Exception {
        runScript(
                "write a 0 synced", "sync a", "sync .", "write a 3 LOST", "write a 7 -and-longer");

        assertThat(Files.readString(root.resolve("a"))).isEqualTo("synLOST-and-longer");
        assertThat(disk.cutPower(WORST_CASE)).isEqualTo(new RollbackSummary(1, 1, 0));
        assertThat(Files.readString(root.resolve("a"))).isEqualTo("synced");
    }

    @Test
    void keepsEverythingWithoutAPowerCut() throws Exception {
        runScript("write a 0 one");
        runScript("write a 3 two");

        assertThat(Files.readString(root.resolve("a"))).isEqualTo("onetwo");
    }

    @Test
    void tracksUnsyncedWritesAcrossProcessRestarts() throws Exception {
        runScript("write a 0 synced", "sync a", "sync .", "write a 0 first");
        runScript("write a 0 then");
        disk.cutPower(WORST_CASE);

        assertThat(Files.readString(root.resolve("a"))).isEqualTo("synced");
    }

    @Test
    void losesFileWhoseDirectoryWasNotSynced() throws Exception {
        runScript("write a 0 synced", "sync a");
        disk.cutPower(WORST_CASE);

        assertThat(fileNames()).isEmpty();
    }

    @Test
    void keepsSyncedFileOnJournalingFileSystem() throws Exception {
        runScript("write a 0 synced", "sync a", "write b 0 lost");
        disk.cutPower(JOURNALED);

        assertThat(fileNames()).containsExactly("a");
        assertThat(Files.readString(root.resolve("a"))).isEqualTo("synced");
    }

    @Test
    void leavesEmptyFileWhenOnlyTheDirectoryWasSynced() throws Exception {
        runScript("write a 0 lost", "sync .");
        disk.cutPower(WORST_CASE);

        assertThat(root.resolve("a")).isEmptyFile();
    }

    @Test
    void rollsBackRemovalsAndRenames() throws Exception {
        runScript("write a 0 aaa", "write b 0 bbb", "write c 0 ccc", "sync a", "sync b", "sync c");
        runScript("sync .", "delete a", "move b c", "mkdir d", "write d/e 0 eee");
        assertThat(fileNames()).containsExactly("c", "d");

        disk.cutPower(WORST_CASE);

        assertThat(fileNames()).containsExactly("a", "b", "c");
        assertThat(Files.readString(root.resolve("a"))).isEqualTo("aaa");
        assertThat(Files.readString(root.resolve("b"))).isEqualTo("bbb");
        assertThat(Files.readString(root.resolve("c"))).isEqualTo("ccc");
    }

    @Test
    void keepsAReplacementThatWasSynced() throws Exception {
        runScript("write a 0 old", "sync a", "sync .");
        runScript("write a.new 0 new", "sync a.new", "move a.new a", "sync .");
        disk.cutPower(WORST_CASE);

        assertThat(fileNames()).containsExactly("a");
        assertThat(Files.readString(root.resolve("a"))).isEqualTo("new");
    }

    @Test
    void restoresTruncatedBytes() throws Exception {
        runScript("write a 0 0123456789", "write b 0 0123456789", "sync a", "sync b", "sync .");
        runScript("cut a 4", "write a 4 x", "empty b", "write b 0 y");
        disk.cutPower(WORST_CASE);

        assertThat(Files.readString(root.resolve("a"))).isEqualTo("0123456789");
        assertThat(Files.readString(root.resolve("b"))).isEqualTo("0123456789");
    }

    @Test
    void keepsMappedWritesAfterMsync() throws Exception {
        runScript("fill a 0", "sync a", "sync .", "map-and-force a 4096 forced", "map a 4100 LOST");
        assertThat(Files.readString(root.resolve("a")).substring(4096)).startsWith("forcLOSTxx");
        disk.cutPower(WORST_CASE);

        assertThat(Files.readString(root.resolve("a")).substring(4096)).startsWith("forcedxx");
    }

    @Test
    void keepsMappedWritesAfterFsync() throws Exception {
        runScript("fill a 0", "sync .", "map a 0 synced", "sync a", "map a 2 LOST");
        disk.cutPower(WORST_CASE);

        assertThat(Files.readString(root.resolve("a"))).startsWith("syncedxx");
    }

    @Test
    void tracksWritesMadeByFileCopy() throws Exception {
        runScript("write a 0 aaa", "sync a", "copy a b", "sync .");
        disk.cutPower(WORST_CASE);

        assertThat(root.resolve("b")).isEmptyFile();
    }

    @Test
    void keepsRandomPartOfUnsyncedPages() throws Exception {
        String[] steps =
                IntStream.range(0, 40)
                        .mapToObj(page -> "write a " + page * 4096 + " p" + page)
                        .toArray(String[]::new);
        runScript("fill a 0", "fill a " + 40 * 4096, "sync a", "sync .");
        runScript(steps);
        disk.cutPower(
                PowerCut.losingSome(
                        EntryDurability.SYNCED_WITH_DIRECTORY, new SplittableRandom(1)));

        String content = Files.readString(root.resolve("a"), StandardCharsets.ISO_8859_1);
        long survived =
                IntStream.range(0, 40)
                        .filter(page -> content.startsWith("p" + page, page * 4096))
                        .count();
        assertThat(survived).isBetween(10L, 30L);
    }

    @Test
    void ignoredSyncPersistsNothing() throws Exception {
        runScript("write a 0 synced", "sync a", "sync .");
        disk.ignoreSyncs();
        runScript("write a 0 believed", "sync a");
        disk.cutPower(WORST_CASE);

        assertThat(Files.readString(root.resolve("a"))).isEqualTo("synced");
        assertThat(disk.syncCount()).isEqualTo(3);
    }

    @Test
    void losesDataOfFailedSyncEvenIfLaterSyncSucceeds() throws Exception {
        runScript("write a 0 synced", "sync a", "sync .");
        disk.failSyncs();
        assertThat(runScript("write a 0 failed", "sync a"))
                .startsWith("failed: Input/output error");
        disk.clearFaults();
        runScript("sync a");
        disk.cutPower(WORST_CASE);

        assertThat(Files.readString(root.resolve("a"))).isEqualTo("synced");
    }

    @Test
    void fullDiskRejectsWritesAndNewFiles() throws Exception {
        runScript("write a 0 before");
        disk.simulateFull();

        assertThat(runScript("write a 6 more")).startsWith("failed: No space left on device");
        assertThat(runScript("write b 0 new")).startsWith("failed: b: No space left on device");
        assertThat(Files.readString(root.resolve("a"))).isEqualTo("before");
        assertThat(fileNames()).containsExactly("a");
    }

    @Test
    void shiftsTheWallClock() throws Exception {
        disk.setClockOffset(Duration.ofDays(365 * 100));
        int futureYear = Integer.parseInt(runScript("year .").strip());
        disk.setClockOffset(Duration.ofDays(-365 * 20));
        int pastYear = Integer.parseInt(runScript("year .").strip());

        assertThat(futureYear - pastYear).isBetween(119, 121);
    }

    @Test
    void aSynchronousWriteSyncsOnlyItsOwnRange() throws Exception {
        runScript("fill a 0", "sync a", "sync .", "write a 0 LOST", "append-dsync a kept");
        disk.cutPower(WORST_CASE);
        assertThat(Files.readString(root.resolve("a"))).startsWith("xxxx").endsWith("xkept");
    }

    private String runScript(String... steps) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", testClasses(), FileScriptProcess.class.getName()));
        command.addAll(List.of(steps));
        ProcessBuilder builder = new ProcessBuilder(command).directory(root.toFile());
        builder.environment().putAll(disk.environment());
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(output).isIn(0, 3);
        return output;
    }

    private static String testClasses() throws Exception {
        return Path.of(
                        FileScriptProcess.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI())
                .toString();
    }

    private List<String> fileNames() throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            return files.map(file -> file.getFileName().toString())
                    .sorted()
                    .collect(Collectors.toList());
        }
    }
}
