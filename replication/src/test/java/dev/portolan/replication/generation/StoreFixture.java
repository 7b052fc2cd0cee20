package dev.portolan.replication.generation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.linux.FileStatus;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A volume of the claim {@code data}, a store for its generations, and a volume to restore into.
 */
public final class StoreFixture {
    public static final GroupName GROUP = GroupName.parse("shop/orders/data");
    public static final Epoch EPOCH = new Epoch(5);
    public static final int MIB = 1 << 20;

    public final Path volume;
    public final Path restored;
    public final Path root;
    public final GenerationStore store;
    private long number;

    public StoreFixture(Path directory) throws IOException {
        this(directory, Files.createDirectories(directory.resolve("volume")));
    }

    StoreFixture(Path directory, Path volume) throws IOException {
        this.volume = volume;
        restored = Files.createDirectories(directory.resolve("restored"));
        root = directory.resolve("store");
        store = GenerationStore.open(GROUP, root);
    }

    public GenerationManifest snapshot() {
        return snapshot(WritePause.stoppedAt(Instant.EPOCH));
    }

    GenerationManifest snapshot(WritePause pause) {
        var id = new GenerationId(EPOCH, new Generation(++number));
        try (StagedGeneration staged = store.stageSnapshot(id, Map.of("data", volume), pause)) {
            staged.commit();
            return staged.manifest();
        }
    }

    void skipNumbers(int count) {
        number += count;
    }

    /** A step of a test that uses files. */
    interface FileAction {
        void run() throws IOException;
    }

    /** Takes a snapshot, and runs one action after the pre-copy and one when the pause ends. */
    GenerationManifest snapshot(FileAction beforePause, FileAction afterPause) {
        return snapshot(() -> {
            run(beforePause);
            return WritePause.crashConsistent(Instant.EPOCH, () -> run(afterPause));
        });
    }

    static void run(FileAction action) {
        try {
            action.run();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    public void restoreFrom(GenerationStore source) {
        source.restore(source.newest().orElseThrow(), Map.of("data", restored));
    }

    /** Restores the newest generation of a store, and asks rsync for differences both ways. */
    public void assertComesBackFrom(GenerationStore source) throws IOException {
        ExternalPrograms.require("rsync");
        restoreFrom(source);
        String rsync =
                "rsync -naHAXc --itemize-changes --modify-window=-1 --numeric-ids"
                        + " --exclude=/lost+found '%s/' '%s/'";
        assertThat(shell(root, rsync.formatted(volume, restored))).isEmpty();
        assertThat(shell(root, rsync.formatted(restored, volume))).isEmpty();
    }

    /** Runs a bash script that must succeed, and returns its output. */
    public static String shell(Path directory, String script) throws IOException {
        Process process =
                new ProcessBuilder(
                                ExternalPrograms.require("bash").toString(),
                                "-ec",
                                "PATH=$PATH:/usr/sbin\n" + script)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output.strip();
    }

    /** Returns the bytes that this thread has read. */
    static long bytesRead() throws IOException {
        String line = Files.readAllLines(Path.of("/proc/thread-self/io")).getFirst();
        return Long.parseLong(line.substring("rchar: ".length()));
    }

    static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /** Skips the test unless it can mount file systems and use loop devices. */
    public static void assumeMountPrivileges() {
        assumeTrue(
                isRoot() && Files.isWritable(Path.of("/dev/loop-control")),
                "needs root and loop devices");
    }

    /** Waits until every file written so far is old enough to get a change stamp. */
    static void awaitSettled() {
        long settled =
                FileStatus.fileClockNanos() + ChangeStamps.SETTLE_TIME.plusMillis(50).toNanos();
        await().until(() -> FileStatus.fileClockNanos() > settled);
    }

    public static byte[] randomBytes(int size, long seed) {
        byte[] content = new byte[size];
        new Random(seed).nextBytes(content);
        return content;
    }

    public static void flipByte(Path path, long offset) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset);
            int old = file.read();
            file.seek(offset);
            file.write(old ^ 1);
        }
    }

    public static List<Path> packs(Path storeRoot) throws IOException {
        try (Stream<Path> files = Files.list(storeRoot.resolve("packs"))) {
            return files.sorted().toList();
        }
    }

    public static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
