package dev.portolan.chaos.control;

import dev.portolan.chaos.control.Holding.Measure;
import dev.portolan.control.Engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A soak test that runs three nodes under a steady load and samples their resource usage. After a warm-up of a quarter of the run, usage must stop growing.
 */
final class Soak {
    private static final Duration EVERY = Duration.ofSeconds(15);
    private static final Duration READY = Duration.ofMinutes(2);
    private static final Duration ASKING = Duration.ofMinutes(1);
    private static final int WARMING_UP = 4;

    private final Path folder;
    private final Duration length;
    private final Consumer<String> everyMinute;
    private final Map<Integer, List<Holding>> held = new TreeMap<>();

    /**
 * The result of a soak test.
 * @param written the number of acknowledged writes
 * @param last each node's last sample, as text
 * @param complaints empty if the test passed
 */
    record Outcome(long written, long failed, String last, List<String> complaints) {
        Outcome {
            complaints = List.copyOf(complaints);
        }
    }

    /**
 * Creates a soak test.
 * @param folder an empty directory, in which logs and node data remain afterwards
 * @param everyMinute receives a progress line once a minute
 */
    Soak(Path folder, Duration length, Consumer<String> everyMinute) {
        this.folder = folder;
        this.length = length;
        this.everyMinute = everyMinute;
    }

    Outcome run() throws IOException, InterruptedException {
        try (ChaosCluster cluster =
                new ChaosCluster(folder, Engine.PORTOLAN, new Links(), Optional.empty())) {
            cluster.startAll();
            for (int node : cluster.nodes()) {
                cluster.awaitReady(node, READY);
            }
            SteadyLoad load = new SteadyLoad(cluster.nodes().stream().map(cluster::door).toList());
            load.begin();
            long begin = System.nanoTime();
            long minutes = 0;
            while (System.nanoTime() - begin < length.toNanos()) {
                Thread.sleep(EVERY);
                measure(cluster);
                Duration passed = Duration.ofNanos(System.nanoTime() - begin);
                if (passed.toMinutes() > minutes) {
                    minutes = passed.toMinutes();
                    everyMinute.accept(
                            "minute %d: %d written, %d failed; %s"
                                    .formatted(minutes, load.written(), load.failed(), last()));
                }
            }
            load.end();
            List<String> complaints = complaints();
            complaints.addAll(logsThatKeepTheirBeginning(cluster));
            return new Outcome(load.written(), load.failed(), last(), complaints);
        }
    }

    private void measure(ChaosCluster cluster) throws IOException {
        for (int node : cluster.nodes()) {
            try (DoorClient client = new DoorClient(cluster.door(node), ASKING)) {
                List<String> words = client.ask("gauge");
                held.computeIfAbsent(node, one -> new ArrayList<>())
                        .add(
                                new Holding(
                                        Long.parseLong(words.get(0)),
                                        Long.parseLong(words.get(1)),
                                        Long.parseLong(words.get(2)),
                                        bytes(cluster.directory(node))));
            }
        }
    }

    private List<String> complaints() {
        List<String> complaints = new ArrayList<>();
        held.forEach((node, all) -> {
            List<Holding> warm = all.subList(all.size() / WARMING_UP, all.size());
            for (Measure measure : Measure.ALL) {
                measure.flatness().complaints(warm.stream().map(measure::of).toList()).stream()
                        .map(why -> "node %d: %s %s".formatted(node, measure.unit(), why))
                        .forEach(complaints::add);
            }
        });
        return complaints;
    }

    /**
 * Reports each node that still has its first log segment. A run that never triggers compaction does not show that disk usage is bounded.
 */
    private static List<String> logsThatKeepTheirBeginning(ChaosCluster cluster) {
        return cluster.nodes().stream()
                .filter(node ->
                        Files.exists(cluster.directory(node).resolve("journal").resolve("1.log")))
                .map(node -> "node " + node + " never compacted its log")
                .toList();
    }

    private String last() {
        return held.entrySet().stream()
                .map(entry -> "node %d: %s".formatted(entry.getKey(), entry.getValue().getLast()))
                .collect(Collectors.joining("; "));
    }

    private static long bytes(Path folder) throws IOException {
        long bytes = 0;
        for (String name : Folders.names(folder)) {
            try {
                bytes += Files.size(folder.resolve(name));
            } catch (NoSuchFileException e) {
                // The file was deleted after it was listed, so it uses no space.
            }
        }
        return bytes;
    }
}
