package dev.portolan.members.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import dev.portolan.members.FederationUid;
import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemberCredentials;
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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tests the limits that keep a member cluster's objects from exhausting the control node's memory.
 * Summed over all members, a namespace may use half of one member's cache budget. Beyond that it is
 * truncated: except for a small reserve per type, its new objects are dropped until it shrinks and
 * the member is relisted.
 */
class MemberInputLimitsTest {
    private static final FederationUid FEDERATION = new FederationUid("ours");

    /**
     * A large controller-owned object, which has inherited the federation label from its template.
     */
    private static final Document LARGE_OBJECT =
            Document.parse(
                    """
                    {"metadata": {"namespace": "shop", "name": "web-5d8c7b9f6d-x2x7q", "uid": "9e3c2ca0-962a-4e1b-98a7-78910e7c5a28",
                       "creationTimestamp": "2026-01-01T00:00:00Z", "labels": {"portolan.dev/federation": "ours"}, "annotations": {"a": "%1$s"},
                       "ownerReferences": [{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web-5d8c7b9f6d", "controller": true}]},
                     "spec": {"nodeName": "n1", "containers": [{"args": ["%1$s"], "resources": {"requests": {"cpu": "1", "memory": "1Gi"}}}]},
                     "status": {"phase": "Running", "conditions": [
                       {"type": "Ready", "status": "True", "lastTransitionTime": "2026-01-01T00:00:00Z", "message": "%1$s"}]}}
                    """
                            .formatted("x".repeat(100_000)));

    @Test
    void thirtyThousandPodsOfAnySizeFitANamespaceAtTheDefaultHeap() {
        var budget = new InformerCacheBudget(240 << 20, new FleetCacheUsage());
        Document cached =
                CachedFields.reduce(ResourceType.PODS, LARGE_OBJECT, FEDERATION).orElseThrow();

        assertThat(
                        IntStream.range(0, 30_000)
                                .mapToObj(i ->
                                        budget.tryReplace(
                                                key(ResourceType.PODS, "shop", i), null, cached))
                                .distinct())
                .containsExactly(InformerCacheBudget.Admission.ACCEPTED);
    }

    @Test
    void cachesOnlyPropagatedObjectsInFull() {
        Document copy =
                LARGE_OBJECT.edit(root -> root.withObject("/metadata").remove("ownerReferences"));

        for (ResourceType type :
                List.of(ResourceType.REPLICA_SETS, ResourceType.JOBS, ResourceType.VOLUME_CLAIMS)) {
            assertThat(CachedFields.reduce(type, LARGE_OBJECT, FEDERATION).orElseThrow().weight())
                    .isLessThan(1_000);
            assertThat(CachedFields.reduce(type, copy, FEDERATION)).containsSame(copy);
        }
    }

    @Test
    void oneNamespaceCannotFillAMembersCache() {
        var budget = new InformerCacheBudget(50_000, new FleetCacheUsage());
        var store =
                new InformerStore(
                        ResourceType.PODS,
                        budget,
                        _ -> Optional.of(Document.empty()),
                        () -> false,
                        () -> {});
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
        List<InformerStore> members =
                budgets.stream()
                        .map(budget ->
                                new InformerStore(
                                        ResourceType.PODS,
                                        budget,
                                        _ -> Optional.of(Document.empty()),
                                        () -> false,
                                        () -> {}))
                        .toList();

        for (InformerStore member : members) {
            IntStream.range(0, 1_000).forEach(i -> member.put("noisy/" + i, pod));
            member.put("shop/0", pod);
        }

        assertThat(fleetUsage.of(noisy).bytes()).isBetween(maxBytes / 2, maxBytes * 2 / 3);
        assertThat(fleetUsage.of(Namespace.of("shop")).members()).isEqualTo(20);
        assertThat(budgets).noneMatch(InformerCacheBudget::shouldRelist);

        members.getFirst().close();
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
                    new ResourceWatch(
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
                    new ResourceWatch(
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
    void anOversizedAgentReportIsIgnored() {
        Document report =
                Document.empty()
                        .edit(root ->
                                root.withObject("/data")
                                        .put(
                                                AgentObjects.UNREACHABLE_KEY,
                                                Json.array(Collections.nCopies(50_000, "lon"))
                                                        .toString()));

        AgentReportReader.Result result = AgentReportReader.read(report);

        assertThat(result.report()).isEqualTo(AgentReport.EMPTY);
        assertThat(result.problem()).contains("at most 262144");
    }

    private static ResourceKey key(ResourceType type, String namespace, int name) {
        return new ResourceKey(type, Namespace.of(namespace), Integer.toString(name));
    }
}
