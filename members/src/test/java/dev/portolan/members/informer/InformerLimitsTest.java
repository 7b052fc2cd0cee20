package dev.portolan.members.informer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemberCredentials;
import dev.portolan.members.connect.ProbeFailure;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tests the limits that keep a member cluster's objects from exhausting the control node's memory.
 * Summed over all members, a namespace may use half of one member's cache budget. Beyond that it is
 * truncated: except for a small reserve per type, its new objects are dropped until it shrinks and
 * the member is relisted.
 */
class InformerLimitsTest {
    private final AtomicInteger versions = new AtomicInteger();

    @Test
    void theKeysOfOneListCountUntilItEnds() {
        var store =
                newStore(
                        new InformerCacheBudget(50_000, new FleetCacheUsage()),
                        _ -> Optional.empty(),
                        versions::toString);
        var pod = new GenericKubernetesResource();

        for (int list = 0; list < 3; list++) {
            IntStream.range(0, 400).forEach(i -> store.put("shop/" + i, pod));
            versions.incrementAndGet();
        }
        assertThat(store.hasOverflowed()).isFalse();

        IntStream.range(0, 1_000).forEach(i -> store.put("shop/" + i, pod));
        assertThat(store.hasOverflowed()).isTrue();
    }

    @Test
    void oneNamespaceCannotFillAMembersCache() {
        var budget = new InformerCacheBudget(50_000, new FleetCacheUsage());
        var store = newStore(budget, _ -> Optional.of(Document.empty()), this::nextVersion);
        var pod = new GenericKubernetesResource();

        IntStream.range(0, 1_000).forEach(i -> store.put("noisy/" + i, pod));
        store.put("shop/0", pod);

        assertThat(store.objects()).containsKey(key(ResourceType.PODS, "shop", 0));
        assertThat(budget.truncatedNamespaces()).containsExactly(Namespace.of("noisy"));
        assertThat(
                        budget.tryReplace(
                                key(ResourceType.DEPLOYMENTS, "noisy", 0), null, Document.empty()))
                .isEqualTo(InformerCacheBudget.Admission.ACCEPTED);
        assertThat(budget.shouldRelist()).isFalse();

        store.keySet().toList().forEach(store::remove);
        assertThat(budget.shouldRelist()).isTrue();
    }

    @Test
    void namespaceBudgetIsSharedAcrossMembers() {
        long maxBytes = 500_000;
        var fleetUsage = new FleetCacheUsage();
        var noisy = Namespace.of("noisy");
        var pod = new GenericKubernetesResource();
        List<InformerCacheBudget> budgets =
                Stream.generate(() -> new InformerCacheBudget(maxBytes, fleetUsage))
                        .limit(20)
                        .toList();
        List<InformerStore<Document>> members =
                budgets.stream()
                        .map(budget ->
                                newStore(
                                        budget,
                                        _ -> Optional.of(Document.empty()),
                                        this::nextVersion))
                        .toList();

        for (var member : members) {
            IntStream.range(0, 1_000).forEach(i -> member.put("noisy/" + i, pod));
            member.put("shop/0", pod);
        }

        assertThat(fleetUsage.of(noisy).bytes()).isBetween(maxBytes / 2, maxBytes * 2 / 3);
        assertThat(fleetUsage.of(Namespace.of("shop")).members()).isEqualTo(20);
        assertThat(budgets).noneMatch(InformerCacheBudget::shouldRelist);

        assertThat(budgets.get(1).usedBytes())
                .as("beside a member that took all it could")
                .isGreaterThan(maxBytes / 5);

        members.subList(0, 2).forEach(InformerStore::close);
        assertThat(budgets).allMatch(InformerCacheBudget::shouldRelist);
        members.forEach(InformerStore::close);
        assertThat(fleetUsage.of(noisy)).isEqualTo(FleetCacheUsage.Usage.NONE);
    }

    @Test
    void aWatchEndsWhenItsObjectsExceedTheBudget() throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        var items =
                                IntStream.range(0, 200)
                                        .mapToObj("{\"metadata\": {\"name\": \"n%d\"}}"::formatted)
                                        .toList();
                        exchange.sendResponseHeaders(200, 0);
                        exchange.getResponseBody()
                                .write(
                                        ("{\"metadata\": {\"continue\": \"more\"}, \"items\": "
                                                        + items
                                                        + "}")
                                                .getBytes(UTF_8));
                    }
                });
        server.start();
        var credentials =
                new MemberCredentials(Optional.empty(), Optional.of("token"), Optional.empty());
        var budget = new InformerCacheBudget(50_000, new FleetCacheUsage());
        Duration timeout = Duration.ofSeconds(30);
        try (var clients = new MemberClientFactory(timeout);
                var member =
                        new MemberConnection(
                                new ClusterName("fra"),
                                clients.open(
                                        "http://127.0.0.1:" + server.getAddress().getPort(),
                                        credentials),
                                timeout)) {
            var watch =
                    ResourceWatch.of(
                            member,
                            new ApiCatalog.Resource(ResourceType.NODES, "v1", "Node", false),
                            ResourceWatch.Scope.labelled(Map.of()),
                            budget,
                            () -> {});

            watch.start();

            await().atMost(timeout).until(watch::hasOverflowed);
            assertThat(watch.objects()).hasSizeBetween(1, 100);
            assertThat(watch.listFailure())
                    .map(ProbeFailure::reason)
                    .contains(ProbeFailure.Reason.TooLarge);
            watch.stop();
            assertThat(
                            budget.tryReplace(
                                    AgentObjects.PEERS,
                                    null,
                                    Document.empty()
                                            .edit(root -> root.put("a", "x".repeat(10_000)))))
                    .isEqualTo(InformerCacheBudget.Admission.ACCEPTED);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aSlowReaderStallsTheMembersWatch() throws IOException {
        int events = 1_000;
        var sent = new AtomicInteger();
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(200, 0);
                        if (!exchange.getRequestURI().getQuery().contains("watch=true")) {
                            exchange.getResponseBody()
                                    .write("{\"metadata\": {}, \"items\": []}".getBytes(UTF_8));
                            return;
                        }
                        while (sent.get() < events) {
                            Document event =
                                    Document.empty()
                                            .edit(root ->
                                                    root.put("type", "ADDED")
                                                            .putObject("object")
                                                            .put("apiVersion", "v1")
                                                            .put("kind", "Node")
                                                            .put("padding", "x".repeat(50_000))
                                                            .putObject("metadata")
                                                            .put(
                                                                    "name",
                                                                    "n" + sent.incrementAndGet()));
                            exchange.getResponseBody()
                                    .write((event.toJson() + "\n").getBytes(UTF_8));
                        }
                    }
                });
        server.start();
        var credentials =
                new MemberCredentials(Optional.empty(), Optional.of("token"), Optional.empty());
        var resume = new CompletableFuture<Boolean>();
        Duration timeout = Duration.ofSeconds(60);
        try (var clients = new MemberClientFactory(timeout);
                var member =
                        new MemberConnection(
                                new ClusterName("fra"),
                                clients.open(
                                        "http://127.0.0.1:" + server.getAddress().getPort(),
                                        credentials),
                                timeout)) {
            var watch =
                    ResourceWatch.of(
                            member,
                            new ApiCatalog.Resource(ResourceType.NODES, "v1", "Node", false),
                            ResourceWatch.Scope.NAMES_ONLY,
                            new InformerCacheBudget(1 << 24, new FleetCacheUsage()),
                            () -> {
                                // The end of the first list is announced on an event loop.
                                if (Thread.currentThread().isVirtual()) {
                                    resume.join();
                                }
                            });
            watch.start();

            var seen = new AtomicInteger();
            await().atMost(timeout)
                    .until(() ->
                            !watch.objects().isEmpty() && seen.getAndSet(sent.get()) == sent.get());
            assertThat(watch.objects()).hasSize(1);
            assertThat(sent).hasValueLessThan(events);

            resume.complete(true);
            await().atMost(timeout).until(() -> watch.objects().size() == events);
            watch.stop();
        } finally {
            resume.complete(true);
            server.stop(0);
        }
    }

    @Test
    void aFloodFromManyNamespacesLeavesRoomForEssentialObjects() {
        var budget = new InformerCacheBudget(50_000, new FleetCacheUsage());
        var reducer = ObjectCache.reducing(budget, Optional::of, pod -> pod.has("status"));
        var store =
                newStore(
                        budget,
                        pod -> reducer.apply(Json.document(pod.getAdditionalProperties())),
                        this::nextVersion);
        var started = new GenericKubernetesResource();
        started.setAdditionalProperty("status", "started");

        IntStream.range(0, 1_000)
                .forEach(i ->
                        store.put("noisy-" + i % 20 + "/" + i, new GenericKubernetesResource()));
        store.put("shop/0", started);

        assertThat(store.hasOverflowed()).isFalse();
        assertThat(store.objects())
                .containsKeys(
                        key(ResourceType.PODS, "noisy-0", 0), key(ResourceType.PODS, "shop", 0));
    }

    /** Returns the synced version of an informer that gets one watch event after another. */
    private String nextVersion() {
        return Integer.toString(versions.incrementAndGet());
    }

    private static ResourceKey key(ResourceType type, String namespace, int name) {
        return new ResourceKey(type, Namespace.of(namespace), Integer.toString(name));
    }

    private static InformerStore<Document> newStore(
            InformerCacheBudget budget,
            Function<GenericKubernetesResource, Optional<Document>> reducer,
            Supplier<String> version) {
        return new InformerStore<>(
                ResourceType.PODS,
                budget.maxBytes(),
                budget::tryReplace,
                (_, pod) -> reducer.apply(pod),
                version,
                () -> {});
    }
}
