package dev.portolan.propagation.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Ticker;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemberCredentials;
import dev.portolan.members.connect.ProbeFailure;
import dev.portolan.members.health.AgentHealth;
import dev.portolan.members.health.MemberHealth;
import dev.portolan.members.health.MemberProber;
import dev.portolan.members.health.ProbedMember;
import dev.portolan.members.informer.FleetCacheUsage;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.model.autoscale.ObservedPod;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Tests health probes against a stub server, with failures that a real API server cannot be made to
 * produce.
 */
@Tag("slow")
class MemberProberIT {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int NO_RESPONSE = 0;

    private record Reply(int code, String body) {}

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    401 | {'kind':'Status','message':'expired'} | CredentialsInvalid | expired
                    403 | {'kind':'Status','message':'no way'}  | Forbidden          | no way
                    429 | Too many requests                     | Throttled          | Too many
                    500 | {'kind':'Status','message':'no etcd'} | ApiFailing         | no etcd
                    503 | no healthy upstream                   | InvalidResponse    | upstream
                    200 | <html>Welcome</html>                  | InvalidResponse    | Welcome
                    404 | default backend                       | InvalidResponse    | backend
                    0   | nothing                               | Unreachable        | fra
                    """)
    void failureMessageHasServerErrorAndRemedy(
            int code, String body, String reason, String expectedText) throws Exception {
        assertThat(probeUntil(_ -> new Reply(code, body), reason).message())
                .contains(expectedText)
                .containsPattern("; (check|run|grant|lower) ");
    }

    @Test
    void failedAutoscalerListIsNotTreatedAsEmpty() throws Exception {
        String groups = "{'groups': [{'versions': [{'groupVersion': 'autoscaling/v2'}]}]}";
        String resources =
                """
                {'groupVersion': 'autoscaling/v2', 'resources': [
                  {'name': 'horizontalpodautoscalers', 'kind': 'HorizontalPodAutoscaler'}]}
                """;
        String failure = "{'apiVersion': 'v1', 'kind': 'Status', 'code': 500, 'message': 'busy'}";
        Map<String, Reply> replies =
                Map.of(
                        "/apis",
                        new Reply(200, groups),
                        "/apis/autoscaling/v2",
                        new Reply(200, resources),
                        "/apis/autoscaling/v2/horizontalpodautoscalers",
                        new Reply(500, failure));
        assertThat(
                        probeUntil(
                                        path -> replies.getOrDefault(path, emptyCluster(path)),
                                        "ApiFailing")
                                .message())
                .contains("list horizontalpodautoscalers.autoscaling: busy");
    }

    @Test
    void brokenAggregatedApiDoesNotAffectReadiness() throws Exception {
        MemberHealth health =
                probeUntil(
                        path ->
                                switch (path) {
                                    case "/apis" ->
                                            new Reply(
                                                    200,
                                                    "{'groups': [{'versions': [{'groupVersion':"
                                                            + " 'metrics/v1'}]}]}");
                                    case "/apis/metrics/v1" ->
                                            new Reply(503, "service unavailable");
                                    default -> emptyCluster(path);
                                },
                        "Listing");
        assertThat(health.agent().reason()).isEqualTo(AgentHealth.Reason.NoAgent);
    }

    @Test
    void reportsMissingListPermission() throws Exception {
        MemberHealth health =
                probeUntil(
                        path ->
                                switch (path) {
                                    case "/api/v1" ->
                                            new Reply(
                                                    200,
                                                    "{'groupVersion': 'v1', 'resources': [{'name':"
                                                            + " 'services', 'kind': 'Service'}]}");
                                    case "/api/v1/services" ->
                                            new Reply(
                                                    403,
                                                    "{'apiVersion': 'v1', 'kind': 'Status', 'code':"
                                                            + " 403, 'message': 'not you'}");
                                    default -> emptyCluster(path);
                                },
                        "Forbidden");
        assertThat(health.message()).contains("list services: not you");
    }

    @Test
    void aMemberIsNotUnreachableWhileItsFirstListsArrive() throws Exception {
        var credentials =
                new MemberCredentials(Optional.empty(), Optional.of("token"), Optional.empty());
        var member = new ListingMember();
        try (var clients = new MemberClientFactory(TIMEOUT);
                var connection =
                        new MemberConnection(
                                FRA, clients.open("http://127.0.0.1:1", credentials), TIMEOUT);
                var prober =
                        new MemberProber(
                                connection,
                                new FleetCacheUsage(),
                                member,
                                (name, _) -> Optional.of(name),
                                MembersOptions.DEMO,
                                InstantSource.system(),
                                Ticker.systemTicker(),
                                Optional::empty,
                                (_, _, _) -> {},
                                () -> {})) {
            var _ = prober.probeIfDue();
            assertThat(member.reasons).isEmpty();

            member.growthBytes = 0;
            var _ = prober.probeIfDue();
            assertThat(member.reasons).containsExactly("Unreachable");
        }
    }

    @Test
    void podsWithHugeNamesAreNotKeptForAnAutoscaler() throws Exception {
        String pod =
                """
                {"metadata": {"namespace": "shop", "name": "%s", "ownerReferences": [
                  {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web", "controller": true}]}}
                """;
        String resources =
                """
                {"groupVersion": "v1", "resources": [{"name": "pods", "kind": "Pod", "namespaced": true}]}
                """;
        // Eight such names fill the cache.
        String name = "x".repeat((int) (MemberClientFactory.MEMORY_PER_MEMBER_BYTES / 64));
        List<PodGroup> groups = List.of(TestCaches.group(Document.parse(pod.formatted("web-0"))));
        try (var clients = new MemberClientFactory(Duration.ofSeconds(30))) {
            int port =
                    clients.vertx()
                            .createHttpServer()
                            .requestHandler(request ->
                                    request.response()
                                            .end(
                                                    request.path().endsWith("/pods")
                                                            ? "{\"items\": ["
                                                                    + pod.formatted(name)
                                                                    + "]}"
                                                            : resources))
                            .listen(0, "127.0.0.1")
                            .await()
                            .actualPort();
            var anonymous =
                    new MemberCredentials(Optional.empty(), Optional.empty(), Optional.empty());
            try (var connection =
                    new MemberConnection(
                            FRA,
                            clients.open("http://127.0.0.1:" + port, anonymous),
                            Duration.ofSeconds(30))) {
                var reader = new CopyPodReader(connection, Runnable::run, InstantSource.system());
                Function<Integer, List<ObservedPod>> read =
                        workload ->
                                reader.read(
                                                new ResourceKey(
                                                        ResourceType.DEPLOYMENTS,
                                                        Namespace.of("shop"),
                                                        "w" + workload),
                                                Document.empty(),
                                                groups)
                                        .join();

                List<ObservedPod> first = read.apply(0);
                assertThat(read.apply(0)).isSameAs(first);
                for (int workload = 1; workload < 9; workload++) {
                    assertThat(read.apply(workload)).hasSize(1);
                }
                assertThat(read.apply(0)).isNotSameAs(first);
            }
        }
    }

    private static final class ListingMember implements ProbedMember {
        final List<String> reasons = new ArrayList<>();
        long growthBytes = 1;
        private long bytes;

        @Override
        public long cachedBytes() {
            bytes += growthBytes;
            return bytes;
        }

        @Override
        public void onHealth(MemberHealth health) {
            reasons.add(health.reason());
        }

        @Override
        public boolean isCurrent() {
            return false;
        }

        @Override
        public Optional<ProbeFailure> failure() {
            return Optional.empty();
        }

        @Override
        public void discover() {}

        @Override
        public boolean connect() {
            return true;
        }

        @Override
        public void disconnect() {}

        @Override
        public void onAgentReport(AgentReport report) {}
    }

    private static Reply emptyCluster(String path) {
        return path.contains("leases")
                ? new Reply(404, "{'kind': 'Status'}")
                : new Reply(200, "{}");
    }

    private static MemberHealth probeUntil(Function<String, Reply> replies, String reason)
            throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/", exchange -> send(exchange, replies.apply(exchange.getRequestURI().getPath())));
        server.start();
        var statusCache = new MemberStatusCache();
        var credentials =
                new MemberCredentials(Optional.empty(), Optional.of("token"), Optional.empty());
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        InstantSource clock = InstantSource.system();
        try (var clients = new MemberClientFactory(TIMEOUT);
                var connection =
                        new MemberConnection(FRA, clients.open(endpoint, credentials), TIMEOUT);
                var observer =
                        new MemberObserver(
                                connection,
                                Optional.empty(),
                                statusCache,
                                new FederationUid("f"),
                                MembersOptions.DEMO,
                                clock,
                                Runnable::run,
                                (_, _) -> {},
                                () -> true,
                                () -> {},
                                _ -> {});
                var prober =
                        new MemberProber(
                                connection,
                                statusCache.cacheUsage(),
                                observer,
                                (member, _) -> Optional.of(member),
                                MembersOptions.DEMO,
                                clock,
                                Ticker.systemTicker(),
                                Optional::empty,
                                (_, _, _) -> {},
                                () -> {})) {
            return await().atMost(Duration.ofSeconds(30))
                    .until(
                            () -> {
                                var _ = prober.probeIfDue();
                                return statusCache.view(FRA).health();
                            },
                            health -> health.reason().equals(reason));
        } finally {
            server.stop(0);
        }
    }

    private static void send(HttpExchange exchange, Reply reply) throws IOException {
        if (reply.code() != NO_RESPONSE) {
            byte[] body = reply.body().replace('\'', '"').getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(reply.code(), body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        }
    }
}
