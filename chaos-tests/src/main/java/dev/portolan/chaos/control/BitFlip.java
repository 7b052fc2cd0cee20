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
 * A fault that flips bits in a follower's files while the follower is down. On restart, the node must either recover the damaged data from its peers, or refuse to start and log the cause. A node that refuses is replaced.
 */
final class BitFlip {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration SNAPSHOT = Duration.ofMillis(500);

    private final ChaosCluster cluster;
    private final SplittableRandom random;
    private final List<String> events;

    BitFlip(ChaosCluster cluster, SplittableRandom random, List<String> events) {
        this.cluster = cluster;
        this.random = random;
        this.events = events;
    }

    void strike(int node) throws IOException, InterruptedException {
        if (random.nextBoolean()) {
            try (DoorClient client = new DoorClient(cluster.door(node), PATIENCE)) {
                client.ask("compact");
            }
            Thread.sleep(SNAPSHOT);
        }
        cluster.process(node).kill();
        int flips = random.nextInt(1, 4);
        for (int i = 0; i < flips; i++) {
            flip(anyFile(node), node);
        }
        cluster.start(node);
        try {
            cluster.awaitReady(node, PATIENCE);
            events.add("node " + node + " recovered by itself");
        } catch (StuckException e) {
            String why = cluster.process(node).awaitEnd(Duration.ZERO).orElseThrow(() -> e);
            events.add("node " + node + " refused to start and is replaced: " + why);
            new Operator(cluster, random).replace(node);
        }
    }

    /**
 * Picks a kind of file first and then a file of that kind, so that small metadata files are hit as often as journal segments.
 */
    private Path anyFile(int node) throws IOException {
        Map<String, List<Path>> byKind = new TreeMap<>();
        try (Stream<Path> all = Files.walk(cluster.directory(node))) {
            all.filter(Files::isRegularFile)
                    .filter(BitFlip::hasContent)
                    .sorted()
                    .forEach(file ->
                            byKind.computeIfAbsent(kind(file), kind -> new ArrayList<>())
                                    .add(file));
        }
        List<List<Path>> kinds = List.copyOf(byKind.values());
        List<Path> files = kinds.get(random.nextInt(kinds.size()));
        return files.get(random.nextInt(files.size()));
    }

    private static String kind(Path file) {
        return String.valueOf(file.getFileName()).replaceAll("\\d+", "");
    }

    private void flip(Path path, int node) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            long used = used(file);
            long at = random.nextLong(used);
            int bit = random.nextInt(8);
            file.seek(at);
            int old = file.read();
            file.seek(at);
            file.write(old ^ (1 << bit));
            events.add(
                    "node %d: flipped bit %d of byte %d of %d in %s"
                            .formatted(node, bit, at, used, path.getFileName()));
        }
    }

    private static boolean hasContent(Path path) {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            return used(file) > 0;
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /**
 * Returns the file's length without trailing zeros, because journal segments are preallocated.
 */
    private static long used(RandomAccessFile file) throws IOException {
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
