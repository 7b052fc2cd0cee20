package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.ChildProcess;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.benchmarks.ToolOutput;
import dev.portolan.discovery.catalog.CatalogBuilder;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.service.ServiceAnswer;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.catalog.CatalogCacheFile;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A benchmark of load time, memory and lookup time for a catalog of one million services with one
 * to five addresses each. A fresh JVM runs {@link #main} with the saved catalog file and the number
 * of names as its arguments.
 */
final class LargeCatalogBenchmark {
    private static final int NAMESPACES = 1_000;
    private static final int MEMBERS = 3;
    private static final int BATCH_SIZE = 64;
    private static final int BATCHES = 1 << 14;
    private static final double GOAL_BYTES_PER_NAME = 200;
    private static final double GOAL_LOOKUP_NANOS = 600;
    private static final double GOAL_LOAD_SECONDS = 3;

    private LargeCatalogBenchmark() {}

    static List<ResultRow> measure(Path directory, boolean quick) throws IOException {
        int count = quick ? 150_000 : 1_000_000;
        Path file = directory.resolve("names");
        try (CatalogCacheFile catalogFile = CatalogCacheFile.open(file)) {
            catalogFile.scheduleWrite(buildCatalog(count));
        }
        ToolOutput output =
                ToolOutput.of(
                        ChildProcess.javaCommand(
                                ChildProcess.RESOLVER_JVM_OPTIONS,
                                LargeCatalogBenchmark.class,
                                List.of(file.toString(), Integer.toString(count))));
        String names = "%,d names".formatted(count);
        return List.of(
                ResultRow.atMost(
                        "memory for each of " + names + ", 3 addresses on average",
                        output.number("bytesPerName=(\\S+)"),
                        "bytes",
                        GOAL_BYTES_PER_NAME),
                ResultRow.atMost(
                        "a random one of " + names + ", from its name to its addresses",
                        output.number("lookupNanos=(\\S+)"),
                        "ns",
                        GOAL_LOOKUP_NANOS),
                ResultRow.atMost(
                        names + " from the state on disk, in a new process",
                        output.number("loadSeconds=(\\S+)"),
                        "s",
                        GOAL_LOAD_SECONDS));
    }

    public static void main(String[] arguments) {
        int count = Integer.parseInt(arguments[1]);
        long before = usedHeap();
        long start = System.nanoTime();
        try (CatalogCacheFile catalogFile = CatalogCacheFile.open(Path.of(arguments[0]))) {
            ServiceCatalog catalog = catalogFile.read().orElseThrow();
            double seconds = (System.nanoTime() - start) / 1e9;
            double bytes = (double) (usedHeap() - before) / count;
            System.out.printf(
                    "loadSeconds=%s bytesPerName=%s lookupNanos=%s%n",
                    seconds, bytes, measureLookupNanos(catalog, count));
        }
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
    private static double measureLookupNanos(ServiceCatalog catalog, int count) {
        SplittableRandom random = new SplittableRandom(1);
        ServiceName[] names = new ServiceName[BATCH_SIZE];
        double[] batchNanos = new double[BATCHES];
        for (int pass = 0; pass < 2; pass++) {
            for (int batch = 0; batch < BATCHES; batch++) {
                Arrays.setAll(names, i -> name(random.nextInt(count)));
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

    private static ServiceCatalog buildCatalog(int count) {
        CatalogBuilder builder = new CatalogBuilder();
        for (int member = 0; member < MEMBERS; member++) {
            put(
                    builder,
                    ResourceKey.of(ResourceType.MEMBER_CLUSTERS, "m" + member),
                    member(member));
        }
        Document export = Document.empty();
        for (int number = 0; number < count; number++) {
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
        return builder.build(new Revision(count));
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
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i <= number % 5; i++) {
            addresses.add("10." + i + "." + number / 250 % 250 + "." + number % 250);
        }
        return Document.parse(
                """
                {"metadata": {"namespace": "%s"}, "spec": {"service": "%s", "cluster": "%s",
                 "ports": [{"name": "http", "protocol": "TCP", "port": 80}], "clusterIps": ["10.4.0.9"],
                 "gatewayAddresses": %s, "endpoints": [{"address": "10.140.0.1", "ready": true}]}}
                """
                        .formatted(name.namespace(), name.name(), cluster, Json.array(addresses)));
    }
}
