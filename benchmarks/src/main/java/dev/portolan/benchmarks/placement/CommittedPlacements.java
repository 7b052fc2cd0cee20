package dev.portolan.benchmarks.placement;

import dev.portolan.api.Endpoint;
import dev.portolan.api.SystemObjects;
import dev.portolan.api.admission.BuiltInAdmissions;
import dev.portolan.api.grpc.PlacementServer;
import dev.portolan.api.grpc.StoredPlacements;
import dev.portolan.api.grpc.v1.PlaceRequest;
import dev.portolan.api.grpc.v1.PlacementServiceGrpcClient;
import dev.portolan.api.kube.verb.ObjectVerbs;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Identity;
import dev.portolan.benchmarks.Load;
import dev.portolan.benchmarks.Row;
import dev.portolan.benchmarks.ScratchFolder;
import dev.portolan.control.ControlNode;
import dev.portolan.control.LocalCluster;
import dev.portolan.control.peer.PeerIdentity;
import dev.portolan.control.placement.PlacementDriver;
import dev.portolan.control.placement.ProposedMoves;
import dev.portolan.control.placement.RecalledDecisions;
import dev.portolan.control.placement.RehearsedWhatIf;
import dev.portolan.daemon.IssuedCredentials;
import dev.portolan.daemon.client.GrpcCaller;
import dev.portolan.daemon.client.Kubeconfig;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.ClusterFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PluginCaller;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.rebalance.Rebalancer;

import io.vertx.core.Vertx;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * End-to-end placement benchmarks through the scheduling loop, the replicated log on disk, and the gRPC API.
 */
final class CommittedPlacements implements AutoCloseable {
    private static final int CLUSTERS = 100;
    private static final int MANY_CLUSTERS = 1_000;
    private static final Namespace SHOP = new Namespace("shop");

    /**
 * The namespace of unmeasured placements that warm up the JIT.
 */
    private static final Namespace WARM_UP = new Namespace("warm-up");

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final int LOST = 7;

    /**
 * Enough garbage collections to clear all weakly reachable objects.
 */
    private static final int COLLECTIONS = 4;

    /**
 * The number of objects per transaction.
 */
    private static final int BATCH = 200;

    private final InstantSource clock = InstantSource.system();
    private final GeneratedFleet fleet;
    private final List<ClusterFixture> members;
    private final ScratchFolder folder = ScratchFolder.create("portolan-bench-placement");
    private final LocalCluster cluster;
    private final List<PlacementDriver> drivers = new ArrayList<>();

    private CommittedPlacements(int nodes, int clusters) throws Exception {
        fleet = new GeneratedFleet(clusters);
        members = fleet.members();
        CertificateAuthority authority = CertificateAuthority.inMemory("bench", clock);
        cluster =
                LocalCluster.start(
                        nodes,
                        folder.path(),
                        clock,
                        (what, cause) -> {
                            throw new IllegalStateException(what, cause);
                        },
                        options ->
                                nodes == 1
                                        ? options
                                        : options.withCredentials(
                                                new IssuedCredentials(
                                                        authority,
                                                        new PeerIdentity(
                                                                options.cluster(),
                                                                options.nodeId()),
                                                        clock)));
        cluster.awaitReady(PATIENCE);
        new SystemObjects(store(), clock, RandomGenerator.getDefault())
                .ensureNamespaces(List.of("default", SHOP.name(), WARM_UP.name()));
        for (int from = 0; from < clusters; from += BATCH) {
            write(
                    members.subList(from, Math.min(clusters, from + BATCH)).stream()
                            .map(member ->
                                    Write.create(
                                            MemberCluster.key(member.build().name()),
                                            member.document()))
                            .toList());
        }
        for (ControlNode node : cluster.nodes()) {
            PlacementDriver driver =
                    new PlacementDriver(
                            node.store(),
                            node.committer(),
                            node.leadership(),
                            node.events(),
                            Scheduler.standard(),
                            PluginCaller.none(),
                            clock);
            drivers.add(driver);
            driver.start();
        }
    }

    static List<Row> measure(boolean quick) throws Exception {
        int workloads = quick ? 5_000 : 20_000;
        List<Row> rows = new ArrayList<>();
        try (CommittedPlacements one = new CommittedPlacements(1, CLUSTERS)) {
            var _ = one.placeAll(WARM_UP, workloads);
            rows.add(
                    Row.of(
                            "placements decided and committed, one node",
                            one.placeAll(SHOP, workloads),
                            "/s",
                            new Row.Goal.AtLeast(2_000)));
        }
        try (CommittedPlacements three = new CommittedPlacements(3, CLUSTERS)) {
            var _ = three.placeAll(WARM_UP, workloads);
            rows.add(
                    Row.of(
                            "placements decided and committed, three nodes on this machine",
                            three.placeAll(SHOP, workloads),
                            "/s",
                            new Row.Goal.AtLeast(500)));
        }
        try (CommittedPlacements small = new CommittedPlacements(1, CLUSTERS)) {
            var _ = small.placeAll(SHOP, 1_000);
            rows.add(
                    Row.of(
                            "1 of 100 clusters is lost: 1,000 workloads are decided again after",
                            small.loseSome(),
                            "s",
                            new Row.Goal.AtMost(1)));
            rows.add(
                    Row.of(
                            "gRPC Place as a dry run, 100 clusters",
                            small.previews(quick),
                            "/s",
                            new Row.Goal.AtLeast(5_000)));
        }
        return rows;
    }

    /**
 * Measures the heap that the scheduling loop retains in addition to the node's state.
 */
    static List<Row> measureMemory(boolean quick) throws Exception {
        int workloads = quick ? 5_000 : 20_000;
        List<Row> rows = new ArrayList<>();
        try (CommittedPlacements full = new CommittedPlacements(1, CLUSTERS)) {
            var _ = full.placeAll(SHOP, workloads);
            rows.add(
                    Row.of(
                            "heap that the placing loop takes for each workload",
                            full.heldByLoops() / 1024.0 / workloads,
                            "KiB",
                            new Row.Goal.AtMost(1)));
        }
        try (CommittedPlacements wide = new CommittedPlacements(1, MANY_CLUSTERS)) {
            var _ = wide.placeAll(SHOP, 1);
            rows.add(
                    Row.of(
                            "heap that the placing loop takes for each of %,d clusters"
                                    .formatted(MANY_CLUSTERS),
                            wide.heldByLoops() / 1024.0 / MANY_CLUSTERS,
                            "KiB",
                            new Row.Goal.AtMost(10)));
        }
        return rows;
    }

    /**
 * Creates the workloads, then a policy that selects them all. Returns the placements per second from then on.
 */
    private double placeAll(Namespace namespace, int workloads) {
        for (int from = 0; from < workloads; from += BATCH) {
            List<Write> batch = new ArrayList<>();
            for (int i = from; i < Math.min(workloads, from + BATCH); i++) {
                batch.add(
                        Write.create(
                                new ResourceKey(ResourceType.DEPLOYMENTS, namespace, "w" + i),
                                Document.parse(deployment(namespace, "w" + i))));
            }
            write(batch);
        }
        long begin = System.nanoTime();
        write(
                List.of(
                        Write.create(
                                new ResourceKey(ResourceType.PLACEMENT_POLICIES, namespace, "all"),
                                fleet.policy("all").inNamespace(namespace.name()).document())));
        await(
                "all placements",
                () ->
                        store().list(ResourceType.PLACEMENTS, namespace, ReadLevel.LOCAL)
                                        .items()
                                        .size()
                                == workloads);
        return workloads / ((System.nanoTime() - begin) / 1e9);
    }

    /**
 * Removes several member clusters in sequence, and returns the median failover time.
 */
    private double loseSome() {
        return IntStream.range(0, LOST)
                .mapToDouble(i -> loseOne())
                .sorted()
                .skip(LOST / 2)
                .findFirst()
                .orElseThrow();
    }

    /**
 * Deletes the busiest member cluster, and returns the time until no placement uses it.
 */
    private double loseOne() {
        Map<String, Long> shares = new TreeMap<>();
        placements()
                .forEach(placement ->
                        placement
                                .spec()
                                .clusters()
                                .forEach(share ->
                                        shares.merge(share.cluster().value(), 1L, Long::sum)));
        String busiest =
                shares.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow().getKey();
        ClusterFixture lost =
                members.stream()
                        .filter(member -> member.build().name().value().equals(busiest))
                        .findFirst()
                        .orElseThrow();
        ResourceKey key = MemberCluster.key(lost.build().name());
        long begin = System.nanoTime();
        write(
                List.of(
                        Write.delete(
                                key, store().get(key, ReadLevel.LOCAL).orElseThrow().revision())));
        await(
                "all workloads to leave " + busiest,
                () ->
                        placements().stream()
                                .flatMap(placement -> placement.spec().clusters().stream())
                                .noneMatch(share -> share.cluster().value().equals(busiest)));
        return (System.nanoTime() - begin) / 1e9;
    }

    private double previews(boolean quick) throws Exception {
        CertificateAuthority authority = CertificateAuthority.inMemory("bench", clock);
        KindRegistry kinds = KindRegistry.federation();
        ControlNode node = cluster.nodes().getFirst();
        Vertx vertx = Vertx.vertx();
        try (PlacementServer server =
                PlacementServer.start(
                        vertx,
                        Endpoint.of("127.0.0.1", 0, authority)
                                .withTokens(
                                        new BearerTokens(
                                                Map.of("bench", Identity.administrator("bench")))),
                        node.store(),
                        new StoredPlacements(
                                node.store(),
                                drivers.getFirst(),
                                new RecalledDecisions(Scheduler.standard(), node::state),
                                new RehearsedWhatIf(Scheduler.standard(), node::state, clock),
                                new ProposedMoves(Rebalancer.standard(), node::state, clock),
                                new ObjectVerbs(
                                        node.store(),
                                        BuiltInAdmissions.inOrder(kinds),
                                        false,
                                        clock,
                                        RandomGenerator.getDefault()),
                                kinds,
                                clock),
                        node.cluster(),
                        node.backups(),
                        () -> true)) {
            Kubeconfig access =
                    Kubeconfig.parse(
                            "bench",
                            new dev.portolan.api.security.Kubeconfig(
                                            "bench",
                                            "https://127.0.0.1:" + server.port(),
                                            authority.certificatePem(),
                                            new dev.portolan.api.security.Kubeconfig.Token("bench"))
                                    .toYaml());
            try (GrpcCaller caller = new GrpcCaller(access, server.port())) {
                return Load.perSecond(
                        64,
                        Duration.ofSeconds(quick ? 20 : 40),
                        Duration.ofSeconds(quick ? 5 : 10),
                        (worker, number) -> {
                            var _ =
                                    caller.call(
                                            PlacementServiceGrpcClient.Place,
                                            PlaceRequest.newBuilder()
                                                    .setManifest(deployment(SHOP, "new-" + worker))
                                                    .setDryRun(true)
                                                    .build());
                        });
            }
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    /**
 * Stops the scheduling loops, and returns the number of bytes that this frees.
 */
    private long heldByLoops() {
        long with = heap();
        drivers.forEach(PlacementDriver::close);
        drivers.clear();
        return with - heap();
    }

    /**
 * Returns the heap in use after garbage collection.
 */
    private static long heap() {
        for (int i = 0; i < COLLECTIONS; i++) {
            System.gc();
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private ResourceStore store() {
        return cluster.nodes().getFirst().store();
    }

    private void write(List<Write> transaction) {
        var _ = store().write(transaction);
    }

    private List<Placement> placements() {
        return store().list(ResourceType.PLACEMENTS, SHOP, ReadLevel.LOCAL).items().stream()
                .map(object -> Placement.read(object.content()))
                .toList();
    }

    private static void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException("timed out after one minute waiting for " + what);
            }
            LockSupport.parkNanos(20_000_000);
        }
    }

    private static String deployment(Namespace namespace, String name) {
        return """
        {"apiVersion": "apps/v1", "kind": "Deployment",
         "metadata": {"name": "%1$s", "namespace": "%2$s", "labels": {"app": "%1$s"}},
         "spec": {"replicas": 2, "selector": {"matchLabels": {"app": "%1$s"}},
          "template": {"metadata": {"labels": {"app": "%1$s"}},
           "spec": {"containers": [{"name": "main", "image": "registry.example.org/web:1",
            "resources": {"requests": {"cpu": "50m", "memory": "64Mi"}}}]}}}}
        """
                .formatted(name, namespace);
    }

    @Override
    public void close() throws Exception {
        drivers.forEach(PlacementDriver::close);
        cluster.close();
        folder.close();
    }
}
