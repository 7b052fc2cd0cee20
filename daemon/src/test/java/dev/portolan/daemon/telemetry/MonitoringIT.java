package dev.portolan.daemon.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.config.LogFormat;
import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.fixture.PrometheusScraper;
import dev.portolan.model.net.Pem;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.ManifestApplier;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Type;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Watches three control nodes and two simulated members with a real Prometheus and a real Jaeger.
 * {@code OutageAlertsIT} adds the alerts and the recovery dashboard.
 */
@Timeout(240)
@Tag("slow")
class MonitoringIT {
    private static final int NETWORK_OCTET = 71;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Namespace DEFAULT = Namespace.of("default");
    private static final String CLIENT_SPAN = "00f067aa0ba902b7";
    private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments/";
    private static final ComponentLifecycle LIFECYCLE = new ComponentLifecycle();

    @TempDir private static Path directory;
    private static Jaeger jaeger;
    private static TestFederation federation;
    private static PrometheusScraper prometheus;
    private static HttpClient http;

    @BeforeAll
    static void start() throws Exception {
        jaeger = LIFECYCLE.add("jaeger", new Jaeger(directory));
        federation =
                LIFECYCLE.add(
                        "federation",
                        TestFederation.start(
                                SimulatedFleetSpec.demo().first(2).onFreePorts(NETWORK_OCTET),
                                3,
                                new PortolanConfig.Telemetry(
                                        Optional.of(jaeger.collector()), LogFormat.TEXT, false)));
        prometheus =
                LIFECYCLE.add(
                        "prometheus",
                        PrometheusScraper.start(
                                MonitoringFiles.targets(federation.nodes()),
                                MonitoringFiles.rules(),
                                directory));
        var tls =
                Pem.sslContextTrusting(
                        "the authority",
                        federation.nodes().getFirst().authority().certificatePem());
        http = LIFECYCLE.add("http", HttpClient.newBuilder().sslContext(tls).build());
        federation.apply(
                DEFAULT,
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: everywhere}
                spec: {resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}]}
                """);
        jaeger.awaitReady();
    }

    @AfterAll
    static void stop() {
        LIFECYCLE.close();
    }

    @Test
    void oneTraceFollowsAnApplyFromAFollowerToTheMembers() throws Exception {
        String traceId = "4bf92f3577b34da6a3ce929d0e0e4736";
        List<String> loggedTraces = collectTraceIdsOfApplyLogLines();
        PortolanNode follower = follower();

        assertThat(apply(follower, "traced", 1, traceId)).isEqualTo(201);

        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    List<Jaeger.Span> spans = jaeger.trace(traceId);
                    assertThat(membersWith("apply", spans)).isEqualTo(memberNames());
                    assertThat(spans)
                            .filteredOn(span -> span.name().equals("apply"))
                            .extracting(span -> ancestry(span, spans))
                            .containsOnly("apply < place < commit < request < " + CLIENT_SPAN);
                });
        String followerName = follower.control().options().nodeId().value();
        assertThat(jaeger.trace(traceId))
                .filteredOn(span -> span.tags().get("portolan.node").equals(followerName))
                .extracting(Jaeger.Span::name)
                .containsExactlyInAnyOrder("request", "commit");
        assertThat(loggedTraces).contains(traceId);

        String deletion = "5bf92f3577b34da6a3ce929d0e0e4737";
        assertThat(send(follower, "DELETE", DEPLOYMENTS + "traced", "", deletion)).isEqualTo(200);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(membersWith("delete", jaeger.trace(deletion)))
                                .isEqualTo(memberNames()));
    }

    @Test
    void traceContextReachesNeitherTheObjectNorAMember() throws Exception {
        String first = "6bf92f3577b34da6a3ce929d0e0e4738";
        String second = "7bf92f3577b34da6a3ce929d0e0e4739";
        var key = new ResourceKey(ResourceType.DEPLOYMENTS, DEFAULT, "quiet");
        PortolanNode node = follower();
        apply(node, "quiet", 1, first);
        awaitReady("quiet");
        List<String> appliedRevisions =
                copies(key).stream()
                        .map(copy -> copy.annotations().get("portolan.dev/revision"))
                        .toList();

        assertThat(apply(node, "quiet", 1, second)).isEqualTo(200);
        // Once a later change has reached the members, so would have one from the second apply.
        apply(node, "marker", 1, "8bf92f3577b34da6a3ce929d0e0e473a");
        awaitReady("marker");

        await().atMost(TIMEOUT).until(() -> !jaeger.trace(second).isEmpty());
        assertThat(jaeger.trace(second))
                .extracting(Jaeger.Span::name)
                .doesNotContain("place", "apply");
        assertThat(copies(key))
                .extracting(copy -> copy.annotations().get("portolan.dev/revision"))
                .isEqualTo(appliedRevisions);
        assertThat(copies(key).toString()).doesNotContain(first, second);
        assertThat(federation.client().find(DEPLOYMENTS + "quiet").orElseThrow().toJson())
                .doesNotContain(first, second);
    }

    @Test
    void everyPanelHasDataAndEveryMetricIsDocumented() throws Exception {
        var replicas = new AtomicInteger();
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    // A rate needs its counters to change between two scrapes.
                    apply(follower(), "busy", 1 + replicas.incrementAndGet() % 2, "not-a-trace-id");
                    federation.client().find(DEPLOYMENTS + "missing");
                    federation.resolve("missing.default.svc.clusterset.local", Type.A);
                    assertThat(
                                    MonitoringFiles.queriesWithoutData(
                                            prometheus, "control", "placement", "dns"))
                            .isEmpty();
                });
        assertThat(MonitoringFiles.documented())
                .containsAllEntriesOf(MonitoringFiles.served(federation.nodes()));
    }

    @Test
    void clientsCannotInventLabelValues() throws Exception {
        PortolanNode node = follower();
        send(node, "INVENTED", "/apis/invented/v1/invented", "", "");
        send(node, "GET", "/invented", "", "");

        assertThat(MonitoringFiles.scrape(node))
                .contains(
                        "portolan_api_requests_total{api=\"kubernetes\",code=\"404\",verb=\"other\"}")
                .doesNotContainIgnoringCase("invented");
    }

    private static PortolanNode follower() {
        return federation.nodes().stream()
                .filter(node -> node.control().leadership().leaderTerm().isEmpty())
                .findFirst()
                .orElseThrow();
    }

    private static int apply(PortolanNode node, String name, int replicas, String traceId)
            throws Exception {
        String manifest =
                """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %1$s}
                spec:
                  replicas: %2$d
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s}}
                    spec: {containers: [{name: server, image: "registry.example.org/server:1"}]}
                """
                        .formatted(name, replicas);
        return send(node, "PATCH", DEPLOYMENTS + name + "?fieldManager=test", manifest, traceId);
    }

    private static int send(
            PortolanNode node, String method, String path, String body, String traceId)
            throws Exception {
        var request =
                HttpRequest.newBuilder(URI.create(node.api().url() + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .header("Authorization", "Bearer " + TestFederation.TOKEN)
                        .header("Content-Type", "application/apply-patch+yaml")
                        .header("traceparent", "00-" + traceId + "-" + CLIENT_SPAN + "-01");
        return http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private static void awaitReady(String name) {
        await().atMost(TIMEOUT)
                .until(() ->
                        federation
                                .placement(DEFAULT, name + "-deployment")
                                .filter(TestFederation::isReady)
                                .isPresent());
    }

    private static List<Document> copies(ResourceKey key) {
        return federation.fleet().members().stream()
                .map(member ->
                        member.store().get(key, ReadConsistency.LOCAL).orElseThrow().content())
                .toList();
    }

    private static Set<String> memberNames() {
        return federation.fleet().members().stream()
                .map(member -> member.name().value())
                .collect(Collectors.toSet());
    }

    private static Set<String> membersWith(String name, List<Jaeger.Span> spans) {
        return spans.stream()
                .filter(span -> span.name().equals(name))
                .map(span -> span.tags().get("portolan.member"))
                .collect(Collectors.toSet());
    }

    /**
     * Returns the names of a span and its ancestors, then the ID of the first unknown one. A
     * repeated decision counts once.
     */
    private static String ancestry(Jaeger.Span span, List<Jaeger.Span> spans) {
        String ancestors =
                spans.stream()
                        .filter(other -> other.id().equals(span.parent()))
                        .findFirst()
                        .map(parent -> ancestry(parent, spans))
                        .orElse(span.parent());
        return ancestors.startsWith(span.name()) ? ancestors : span.name() + " < " + ancestors;
    }

    private static List<String> collectTraceIdsOfApplyLogLines() {
        List<String> traceIds = new CopyOnWriteArrayList<>();
        var appender =
                new AppenderBase<ILoggingEvent>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        traceIds.add(event.getMDCPropertyMap().getOrDefault("trace.id", ""));
                    }
                };
        appender.start();
        var logger = (Logger) LoggerFactory.getLogger(ManifestApplier.class);
        logger.setLevel(Level.DEBUG);
        logger.addAppender(appender);
        LIFECYCLE.add(
                "appender",
                () -> {
                    logger.detachAppender(appender);
                    logger.setLevel(null);
                });
        return traceIds;
    }
}
