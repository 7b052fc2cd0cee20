package dev.portolan.chaos.control;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A fault that flips bits in a follower's files while the follower is down. On restart, the node
 * must either recover the damaged data from its peers, or refuse to start and log the cause. A node
 * that refuses is replaced.
 */
final class BitFlipFault {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration SNAPSHOT_WAIT = Duration.ofMillis(500);

    private final ChaosCluster cluster;
    private final SplittableRandom random;
    private final List<String> events;

    BitFlipFault(ChaosCluster cluster, SplittableRandom random, List<String> events) {
        this.cluster = cluster;
        this.random = random;
        this.events = events;
    }

    void inject(int node) throws IOException, InterruptedException {
        if (random.nextBoolean()) {
            cluster.call(node, "compact", TIMEOUT);
            Thread.sleep(SNAPSHOT_WAIT);
        }
        cluster.process(node).kill();
        int flips = random.nextInt(1, 4);
        for (int i = 0; i < flips; i++) {
            flipBit(randomFile(node), node);
        }
        cluster.start(node);
        try {
            cluster.awaitReady(node, TIMEOUT);
            events.add("node " + node + " recovered by itself");
        } catch (ClusterStuckException e) {
            String cause = cluster.process(node).awaitExit(Duration.ZERO).orElseThrow(() -> e);
            events.add("node " + node + " refused to start and is replaced: " + cause);
            new MembershipOperator(cluster, random).replace(node);
        }
    }

    /**
     * Picks a kind of file first and then a file of that kind, so that small metadata files are hit
     * as often as journal segments.
     */
    private Path randomFile(int node) throws IOException {
        Map<String, List<Path>> byKind = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(cluster.dataDirectory(node))) {
            paths.filter(Files::isRegularFile)
                    .filter(BitFlipFault::hasContent)
                    .sorted()
                    .forEach(file ->
                            byKind.computeIfAbsent(fileKind(file), kind -> new ArrayList<>())
                                    .add(file));
        }
        List<List<Path>> kinds = List.copyOf(byKind.values());
        List<Path> files = kinds.get(random.nextInt(kinds.size()));
        return files.get(random.nextInt(files.size()));
    }

    private static String fileKind(Path file) {
        return String.valueOf(file.getFileName()).replaceAll("\\d+", "");
    }

    private void flipBit(Path path, int node) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            long usedBytes = usedBytes(file);
            long offset = random.nextLong(usedBytes);
            int bit = random.nextInt(8);
            file.seek(offset);
            int original = file.read();
            file.seek(offset);
            file.write(original ^ (1 << bit));
            events.add(
                    "node %d: flipped bit %d of byte %d of %d in %s"
                            .formatted(node, bit, offset, usedBytes, path.getFileName()));
        }
    }

    private static boolean hasContent(Path path) {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            return usedBytes(file) > 0;
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /**
     * Returns the file's length without trailing zeros, because journal segments are preallocated.
     */
    private static long usedBytes(RandomAccessFile file) throws IOException {
        byte[] block = new byte[64 * 1024];
        for (long end = file.length(); end > 0; end -= block.length) {
            long start = Math.max(0, end - block.length);
            int length = (int) (end - start);
            file.seek(start);
            file.readFully(block, 0, length);
            for (int i = length; i > 0; i--) {
                if (block[i - 1] != 0) {
                    return start + i;
                }
            }
        }
        return 0;
    }
}
