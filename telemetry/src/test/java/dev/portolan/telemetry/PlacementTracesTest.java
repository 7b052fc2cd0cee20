package dev.portolan.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;

import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.config.LogFormat;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;

import io.vertx.core.MultiMap;

import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Tests the span that an OTLP collector receives over HTTP for a scheduling decision. */
final class PlacementTracesTest {
    private static final Document PLACEMENT =
            Document.parse(
                    """
                    {"apiVersion": "portolan.dev/v1alpha1", "kind": "Placement",
                     "metadata": {"name": "web-deployment", "namespace": "shop"},
                     "spec": {"workload": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                              "policy": "PlacementPolicy shop/all", "replicas": 3, "basedOn": "41",
                              "clusters": [{"cluster": "fra", "replicas": 3}]},
                     "status": {"reason": "near its users", "verdicts": [
                       {"cluster": "fra", "replicas": 3, "fits": 9, "total": 80,
                        "scores": [{"name": "capacity", "value": 70, "weight": 1, "detail": "9 free"}]},
                       {"cluster": "tyo", "replicas": 0, "total": 0,
                        "refusedBy": "taint", "reason": "reserved"}]}}
                    """);

    @Test
    void exportsSpanWithPlacementVerdictsAndOutcome() throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        HttpServer collector =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext(
                "/v1/traces",
                exchange -> {
                    received.add(
                            new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.ISO_8859_1));
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        collector.start();
        URI url = URI.create("http://127.0.0.1:" + collector.getAddress().getPort() + "/v1/traces");
        PlanCommitter.Outcome stale = new PlanCommitter.Stale("the workload has changed");
        PlanCommitter.Commit commit =
                new PlanCommitter.Commit(
                        new ResourceKey(
                                ResourceType.PLACEMENTS, new Namespace("shop"), "web-deployment"),
                        PLACEMENT,
                        Optional.empty(),
                        new ResourceKey(ResourceType.DEPLOYMENTS, new Namespace("shop"), "web"),
                        new Revision(40),
                        new Term(1));
        assertThat(Placement.read(PLACEMENT).status().verdicts()).hasSize(2);
        try {
            try (var store = new InMemoryStore();
                    var traces =
                            new NodeTraces(
                                    new PortolanConfig.Telemetry(
                                            Optional.of(url), LogFormat.TEXT, false),
                                    "portolan-1",
                                    new TraceHandoff(store, store::state, () -> Instant.EPOCH))) {
                assertThat(traces.traced(ignored -> stale).commit(commit)).isEqualTo(stale);
            }
            await().untilAsserted(() ->
                    assertThat(String.join("", received))
                            .contains(
                                    "portolan-1",
                                    "deployment/web",
                                    "fra=3",
                                    "near its users",
                                    "portolan.score.capacity",
                                    "portolan.refused_by",
                                    "taint",
                                    "the workload has changed"));
        } finally {
            collector.stop(0);
        }
    }

    @Test
    void theHistoryHasTraceIdsWithoutACollector() {
        Map<String, String> audit = new HashMap<>();
        try (var store = new InMemoryStore();
                var traces =
                        new NodeTraces(
                                new PortolanConfig.Telemetry(
                                        Optional.empty(), LogFormat.JSON, true),
                                "portolan-1",
                                new TraceHandoff(store, store::state, () -> Instant.EPOCH))) {
            String logged =
                    AuditAnnotations.sendTo(
                            audit::put,
                            () ->
                                    traces.traceCall(
                                            "Place",
                                            MultiMap.caseInsensitiveMultiMap(),
                                            () -> MDC.get("trace.id")));
            assertThat(logged).hasSize(32).isEqualTo(audit.get("portolan.dev/trace-id"));
        }
    }
}
