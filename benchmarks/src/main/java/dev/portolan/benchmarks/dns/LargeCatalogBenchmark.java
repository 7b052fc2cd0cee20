package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.discovery.catalog.CatalogBuilder;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.service.ServiceAnswer;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.catalog.CatalogCacheFile;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A benchmark of load time, memory and lookup time for a catalog of one million services with one
 * to five addresses each. A fresh JVM runs {@link #main} with the saved catalog file as its
 * argument.
 */
final class LargeCatalogBenchmark {
    private static final int NAMES = 1_000_000;
    private static final int NAMESPACES = 1_000;
    private static final int MEMBERS = 3;
    private static final int BATCH_SIZE = 64;
    private static final int BATCHES = 1 << 14;
    private static final double GOAL_BYTES_PER_NAME = 200;
    private static final double GOAL_LOOKUP_NANOS = 600;
    private static final double GOAL_LOAD_SECONDS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private LargeCatalogBenchmark() {}

    static List<ResultRow> measure(Path directory) {
        Path file = directory.resolve("names");
        try (CatalogCacheFile catalogFile = CatalogCacheFile.open(file)) {
            catalogFile.scheduleWrite(buildCatalog());
        }
        try (ChildProcess process =
                ChildProcess.start(
                        "million",
                        ChildProcess.javaCommand(
                                ChildProcess.RESOLVER_JVM_OPTIONS,
                                LargeCatalogBenchmark.class,
                                List.of(file.toString())),
                        directory)) {
            double[] results =
                    BenchmarkPoller.until(
                            TIMEOUT,
                            "the results of the large catalog benchmark",
                            () -> {
                                process.requireAlive();
                                return readResults(directory.resolve("million.out"));
                            });
            return List.of(
                    ResultRow.of(
                            "memory for each of 1,000,000 names, 3 addresses on average",
                            results[1],
                            "bytes",
                            new ResultRow.Goal.AtMost(GOAL_BYTES_PER_NAME)),
                    ResultRow.of(
                            "a random one of 1,000,000 names, from its name to its addresses",
                            results[2],
                            "ns",
                            new ResultRow.Goal.AtMost(GOAL_LOOKUP_NANOS)),
                    ResultRow.of(
                            "1,000,000 names from the state on disk, in a new process",
                            results[0],
                            "s",
                            new ResultRow.Goal.AtMost(GOAL_LOAD_SECONDS)));
        }
    }

    /**
     * Parses the child's result line once it is complete: load seconds, bytes per name, and
     * nanoseconds per lookup.
     */
    private static Optional<double[]> readResults(Path output) {
        try {
            return Files.readAllLines(output).stream()
                    .filter(line -> line.startsWith("figures ") && line.endsWith(" end"))
                    .map(line -> line.split(" "))
                    .map(words ->
                            Arrays.stream(words, 1, 4).mapToDouble(Double::parseDouble).toArray())
                    .findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void main(String[] arguments) throws IOException {
        long before = usedHeap();
        long start = System.nanoTime();
        try (CatalogCacheFile catalogFile = CatalogCacheFile.open(Path.of(arguments[0]))) {
            ServiceCatalog catalog = catalogFile.read().orElseThrow();
            double seconds = (System.nanoTime() - start) / 1e9;
            double bytes = (double) (usedHeap() - before) / NAMES;
            System.out.println(
                    "figures "
                            + seconds
                            + " "
                            + bytes
                            + " "
                            + measureLookupNanos(catalog)
                            + " end");
        }
        System.in.transferTo(OutputStream.nullOutputStream());
    }

    private static long usedHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /**
     * Returns the median lookup time over many small batches. Names are built just before each
     * batch, so that they are in the CPU cache like the name of a real query, while their catalog
     * entries are not.
     */
    private static double measureLookupNanos(ServiceCatalog catalog) {
        SplittableRandom random = new SplittableRandom(1);
        ServiceName[] names = new ServiceName[BATCH_SIZE];
        double[] batchNanos = new double[BATCHES];
        for (int pass = 0; pass < 2; pass++) {
            for (int batch = 0; batch < BATCHES; batch++) {
                Arrays.setAll(names, i -> name(random.nextInt(NAMES)));
                long start = System.nanoTime();
                for (ServiceName name : names) {
                    if (addresses(catalog, name).isEmpty()) {
                        throw new IllegalStateException(name + " is missing from the catalog");
                    }
                }
                batchNanos[batch] = (double) (System.nanoTime() - start) / BATCH_SIZE;
            }
        }
        Arrays.sort(batchNanos);
        return batchNanos[BATCHES / 2];
    }

    /** Returns the addresses of a service in wire format. */
    private static List<byte[]> addresses(ServiceCatalog catalog, ServiceName name) {
        return catalog.resolve(name, ClientLocation.anywhere())
                .map(resolved -> ((ServiceAnswer.Addresses) resolved).bytes())
                .orElse(List.of());
    }

    private static ServiceName name(int number) {
        return ServiceName.of("ns-" + number % NAMESPACES, "svc-" + number);
    }

    private static ServiceCatalog buildCatalog() {
        CatalogBuilder builder = new CatalogBuilder();
        for (int member = 0; member < MEMBERS; member++) {
            put(
                    builder,
                    ResourceKey.of(ResourceType.MEMBER_CLUSTERS, "m" + member),
                    member(member));
        }
        Document export = Document.empty();
        for (int number = 0; number < NAMES; number++) {
            ServiceName name = name(number);
            String cluster = "m" + number % MEMBERS;
            Namespace namespace = name.namespace();
            put(
                    builder,
                    new ResourceKey(ResourceType.SERVICE_EXPORTS, namespace, name.name()),
                    export);
            put(
                    builder,
                    new ResourceKey(
                            ResourceType.MEMBER_SERVICES, namespace, name.name() + "." + cluster),
                    service(name, cluster, number));
        }
        return builder.build(new Revision(NAMES));
    }

    private static void put(CatalogBuilder builder, ResourceKey key, Document content) {
        builder.put(new StoredObject(key, new Revision(1), new Revision(1), content));
    }

    private static Document member(int number) {
        return Document.parse(
                """
                {"metadata": {"name": "m%d"}, "spec": {"endpoint": "https://127.0.0.1:6443"},
                 "status": {"conditions": [{"type": "Ready", "status": "True", "reason": "Answers",
                   "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}
                """
                        .formatted(number));
    }

    private static Document service(ServiceName name, String cluster, int number) {
        StringBuilder addresses = new StringBuilder();
        for (int i = 0; i <= number % 5; i++) {
            addresses
                    .append(i == 0 ? "\"10." : "\", \"10.")
                    .append(i)
                    .append('.')
                    .append(number / 250 % 250)
                    .append('.')
                    .append(number % 250);
        }
        return Document.parse(
                """
                {"metadata": {"namespace": "%s"}, "spec": {"service": "%s", "cluster": "%s",
                 "ports": [{"name": "http", "protocol": "TCP", "port": 80}], "clusterIps": ["10.4.0.9"],
                 "gatewayAddresses": [%s"], "endpoints": [{"address": "10.140.0.1", "ready": true}]}}
                """
                        .formatted(name.namespace(), name.name(), cluster, addresses));
    }
}
