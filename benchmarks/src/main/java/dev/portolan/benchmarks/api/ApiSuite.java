package dev.portolan.benchmarks.api;

import dev.portolan.api.ApiServer;
import dev.portolan.api.ApiServerOptions;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.H2load;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.net.Pem;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import io.vertx.core.Vertx;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The suite {@code portolan bench api}. It measures gets with h2load, lists with wrk, and watches
 * with the JDK's HTTP client, over loopback HTTPS and an in-memory store.
 */
public final class ApiSuite implements BenchmarkSuite {
    private static final String TOKEN = "the-token-of-the-benchmark";
    private static final int OBJECTS = 1_000;
    private static final int CALLERS = 16;
    private static final int WATCHERS = 20;
    private static final String ACCEPT_TABLE =
            "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";

    // These goals are our own: we have no kube-apiserver results for a comparable machine.
    private static final double GOAL_GETS_PER_SECOND = 3_000;
    private static final double GOAL_LIST_MILLIS = 50;
    private static final double GOAL_WATCH_P50_MILLIS = 5;
    private static final double GOAL_WATCH_P99_MILLIS = 50;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Override
    public String name() {
        return "api";
    }

    @Override
    public List<BenchmarkTool> requiredTools() {
        return List.of(BenchmarkTool.H2LOAD, BenchmarkTool.WRK);
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        InstantSource clock = InstantSource.system();
        CertificateAuthority authority = CertificateAuthority.inMemory("bench", clock);
        ApiServerOptions options =
                ApiServerOptions.of("bench", "127.0.0.1", 0, authority)
                        .withTokens(
                                new BearerTokens(
                                        Map.of(TOKEN, UserIdentity.administrator("bench"))));
        Vertx vertx = Vertx.vertx();
        try (InMemoryStore store = populatedStore();
                ApiServer server =
                        ApiServer.start(
                                vertx,
                                options,
                                store,
                                KindRegistry.federation(),
                                clock,
                                RandomGenerator.getDefault());
                HttpClient client =
                        HttpClient.newBuilder()
                                .sslContext(
                                        Pem.sslContextTrusting(
                                                "the authority", authority.certificatePem()))
                                .connectTimeout(TIMEOUT)
                                .build()) {
            String collectionUrl = server.url() + "/api/v1/namespaces/bench/configmaps";
            rows.accept(measureGets(collectionUrl, quick));
            rows.accept(
                    measureLists(
                            "list of 1,000 objects", collectionUrl, "application/json", quick));
            rows.accept(
                    measureLists(
                            "table of 1,000 objects, as kubectl get asks for it",
                            collectionUrl,
                            ACCEPT_TABLE,
                            quick));
            String watchUrl = server.url() + "/api/v1/namespaces/watched/configmaps?watch=true";
            measureWatches(store, client, request(watchUrl).build(), quick).forEach(rows);
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
        }
    }

    private static ResultRow measureGets(String collectionUrl, boolean quick) throws IOException {
        Stream<String> options =
                Stream.of(
                        "--max-concurrent-streams=" + CALLERS,
                        "--warm-up-time=" + (quick ? 5 : 10),
                        "--duration=" + (quick ? 3 : 20),
                        "--header=authorization: Bearer " + TOKEN);
        Stream<String> urls = IntStream.range(0, OBJECTS).mapToObj(i -> collectionUrl + "/c" + i);
        return ResultRow.of(
                "GET of one object, " + CALLERS + " callers, HTTP/2 over TLS",
                H2load.run(Stream.concat(options, urls).toArray(String[]::new)).perSecond(),
                "answers/s",
                new ResultRow.Goal.AtLeast(GOAL_GETS_PER_SECOND));
    }

    private static ResultRow measureLists(String label, String url, String accept, boolean quick)
            throws IOException {
        int seconds = quick ? 2 : 8;
        var _ = Wrk.medianMillis(url, TOKEN, accept, seconds); // Warm-up.
        return ResultRow.of(
                label + ", one caller, p50",
                Wrk.medianMillis(url, TOKEN, accept, seconds),
                "ms",
                new ResultRow.Goal.AtMost(GOAL_LIST_MILLIS));
    }

    private static List<ResultRow> measureWatches(
            InMemoryStore store, HttpClient client, HttpRequest watch, boolean quick)
            throws Exception {
        List<Long> nanos =
                ApiWatchLatency.measure(store, client, watch, WATCHERS, quick ? 400 : 2_000);
        String label = "from a write to each of " + WATCHERS + " watchers, 200 writes/s, ";
        return List.of(
                ResultRow.of(
                        label + "p50",
                        percentileMillis(nanos, 50),
                        "ms",
                        new ResultRow.Goal.AtMost(GOAL_WATCH_P50_MILLIS)),
                ResultRow.of(
                        label + "p99",
                        percentileMillis(nanos, 99),
                        "ms",
                        new ResultRow.Goal.AtMost(GOAL_WATCH_P99_MILLIS)));
    }

    private static double percentileMillis(List<Long> sorted, int percent) {
        return sorted.get(Math.min(sorted.size() - 1, sorted.size() * percent / 100)) / 1e6;
    }

    private static HttpRequest.Builder request(String url) {
        return HttpRequest.newBuilder(URI.create(url))
                .header("Authorization", "Bearer " + TOKEN)
                .timeout(TIMEOUT);
    }

    private static InMemoryStore populatedStore() {
        InMemoryStore store = new InMemoryStore();
        for (int i = 0; i < OBJECTS; i++) {
            store.write(
                    Write.create(
                            new ResourceKey(
                                    ResourceType.CONFIG_MAPS, new Namespace("bench"), "c" + i),
                            Document.parse(
                                    """
                                    {"apiVersion": "v1", "kind": "ConfigMap",
                                     "metadata": {"name": "c%1$d", "namespace": "bench", "uid": "uid-%1$d",
                                       "creationTimestamp": "2026-01-01T00:00:00Z"},
                                     "data": {"value": "%2$s"}}
                                    """
                                            .formatted(i, "x".repeat(256)))));
        }
        return store;
    }
}
