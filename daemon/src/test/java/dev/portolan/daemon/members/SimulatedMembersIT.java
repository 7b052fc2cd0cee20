package dev.portolan.daemon.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.demo.MemberAgentProgram;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.MemberService;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.runtime.MembersRuntime;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleet;
import dev.portolan.simulator.SimulatedFleetSpec;

import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tests the leader's loops that monitor members, propagate objects and collect status, against
 * three simulated clusters with working controllers and cross-region latency. No scheduler runs, so
 * the tests write Placements themselves. The template is the Deployment in the control cluster, and
 * foreign usage is that of pods that Portolan did not place.
 */
@Timeout(120)
class SimulatedMembersIT {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);
    private static final AtomicInteger NEXT_NETWORK_OCTET = new AtomicInteger(90);
    private static final ClusterName FRANKFURT = new ClusterName("aws-frankfurt");
    private static final ClusterName LONDON = new ClusterName("gcp-london");
    private static final ClusterName VIRGINIA = new ClusterName("azure-virginia");

    @TempDir Path directory;

    private final Vertx vertx = Vertx.vertx();
    private final InMemoryStore federation = new InMemoryStore();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private SimulatedFleet fleet;
    private MembersRuntime runtime;

    @BeforeEach
    void start() throws InterruptedException {
        fleet =
                SimulatedFleet.start(
                        SimulatedFleetSpec.demo()
                                .first(3)
                                .onFreePorts(NEXT_NETWORK_OCTET.getAndIncrement()),
                        directory,
                        vertx,
                        InstantSource.system(),
                        new SecureRandom());
        for (SimulatedCluster member : fleet.members()) {
            join(member);
            member.install(new MemberAgentProgram(InstantSource.system()));
        }
        startRuntime(MembersOptions.DEMO);
    }

    private void startRuntime(MembersOptions options) {
        runtime =
                MembersRuntime.start(
                        new ControllerRuntime.Ports(
                                federation,
                                Leadership.always(new Term(1)),
                                (object, severity, reason, message) ->
                                        events.add(
                                                object.key().name()
                                                        + " "
                                                        + reason
                                                        + ": "
                                                        + message)),
                        federation,
                        MemberWriteObserver.NONE,
                        MembersRuntime.Extensions.NONE,
                        options,
                        new FederationUid("the-federation"),
                        InstantSource.system());
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        fleet.members().stream()
                                .allMatch(joined -> cluster(joined.name()).isReady()));
    }

    @AfterEach
    void stop() {
        runtime.close();
        fleet.close();
        federation.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void collectsInventoryAndLatencyOfMembers() {
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        measuredRoundTrip(FRANKFURT, VIRGINIA).isPresent()
                                && measuredRoundTrip(VIRGINIA, LONDON).isPresent());
        double simulatedMillis = fleet.network().roundTripMillis(FRANKFURT, VIRGINIA);
        assertThat(measuredRoundTrip(FRANKFURT, VIRGINIA).orElseThrow())
                .isGreaterThanOrEqualTo(simulatedMillis - 1);
        MemberCluster.Status status = cluster(FRANKFURT).status();
        assertThat(status.nodeShapes()).isNotEmpty();
        assertThat(status.storage()).isNotEmpty();
        assertThat(status.heartbeat()).isPresent();
        assertThat(status.apis()).contains("apps/v1/StatefulSet", "storage.k8s.io/v1/StorageClass");

        fleet.network().setRoundTrip(FRANKFURT, VIRGINIA, simulatedMillis + 150);
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        measuredRoundTrip(FRANKFURT, VIRGINIA).orElse(0) > simulatedMillis + 140);
    }

    @Test
    void movesWorkloadWithoutDroppingBelowDesiredReplicas() {
        put(ResourceType.DEPLOYMENTS, deployment());
        put(ResourceType.SERVICES, service());
        place("{\"cluster\": \"aws-frankfurt\", \"replicas\": 3}");
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> template().at("status", "readyReplicas").asInt() == 3);
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> template().at("status", "observedGeneration").asInt() == 1);
        await().atMost(AWAIT_TIMEOUT).until(() -> readyEndpoints(FRANKFURT) == 3);
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        placement().status().clusters().getFirst().observed().cpu().value() == 600);
        assertThat(cluster(FRANKFURT).status().foreign().cpu().value()).isZero();

        place("{\"cluster\": \"gcp-london\", \"replicas\": 3}");
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> {
                    assertThat(readyReplicas(FRANKFURT) + readyReplicas(LONDON))
                            .isGreaterThanOrEqualTo(3);
                    return deploymentIn(FRANKFURT).isEmpty();
                });
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> readyEndpoints(LONDON) == 3 && readyEndpoints(FRANKFURT) == 0);
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> healthyCondition().map(Condition::isTrue).orElse(false));
    }

    @Test
    void detectsPausedMemberAndItsRecovery() throws InterruptedException {
        put(ResourceType.DEPLOYMENTS, deployment());
        place("{\"cluster\": \"aws-frankfurt\", \"replicas\": 3}");
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> template().at("status", "readyReplicas").asInt() == 3);

        fleet.member(FRANKFURT).pause();
        await().atMost(AWAIT_TIMEOUT).until(() -> !cluster(FRANKFURT).isReady());

        await().atMost(AWAIT_TIMEOUT).until(() -> !template().has("status", "readyReplicas"));
        assertThat(events).anyMatch(event -> event.startsWith("aws-frankfurt Unreachable"));
        fleet.member(FRANKFURT).resume();
        await().atMost(AWAIT_TIMEOUT).until(() -> cluster(FRANKFURT).isReady());
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> template().at("status", "readyReplicas").asInt() == 3);
    }

    @Test
    void aMemberThatHangsDelaysNoOther() throws InterruptedException {
        // Within this test no request times out, so the paused member keeps its only worker.
        Duration never = Duration.ofMinutes(10);
        runtime.close();
        startRuntime(
                MembersOptions.DEMO
                        .withHeartbeatTimeout(never)
                        .withRequestTimeout(never)
                        .withMaxConcurrentWrites(1));
        String shares =
                """
                {"cluster": "aws-frankfurt", "replicas": %1$d}, {"cluster": "gcp-london", "replicas": %1$d}
                """;
        put(ResourceType.DEPLOYMENTS, deployment());
        place(shares.formatted(1));
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> template().at("status", "readyReplicas").asInt() == 2);

        fleet.member(FRANKFURT).pause();

        for (int share : List.of(2, 3)) {
            place(shares.formatted(share));
            await().atMost(AWAIT_TIMEOUT).until(() -> readyReplicas(LONDON) == share);
        }
        assertThat(readyReplicas(FRANKFURT)).isOne();
        assertThat(cluster(FRANKFURT).isReady()).isTrue();
        fleet.member(FRANKFURT).resume();
        await().atMost(AWAIT_TIMEOUT).until(() -> readyReplicas(FRANKFURT) == 3);
    }

    @Test
    void restartedMemberReceivesWorkloadPlacedDuringOutage() throws InterruptedException {
        fleet.member(LONDON).kill();
        await().atMost(AWAIT_TIMEOUT).until(() -> !cluster(LONDON).isReady());
        put(ResourceType.DEPLOYMENTS, deployment());
        place("{\"cluster\": \"gcp-london\", \"replicas\": 3}");
        fleet.member(LONDON).restart();
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> template().at("status", "readyReplicas").asInt() == 3);
        assertThat(cluster(LONDON).isReady()).isTrue();
    }

    private OptionalDouble measuredRoundTrip(ClusterName from, ClusterName to) {
        Double millis = LatencyMatrix.of(List.of(cluster(from))).millis().get(from).get(to);
        return millis == null ? OptionalDouble.empty() : OptionalDouble.of(millis);
    }

    private int readyReplicas(ClusterName member) {
        return deploymentIn(member)
                .map(stored -> stored.at("status", "readyReplicas").asInt())
                .orElse(0);
    }

    private Optional<Document> deploymentIn(ClusterName member) {
        return fleet.member(member)
                .store()
                .get(webKey(ResourceType.DEPLOYMENTS), ReadConsistency.LOCAL)
                .map(stored -> stored.content());
    }

    private long readyEndpoints(ClusterName member) {
        return federation
                .get(MemberService.key(Namespace.of("shop"), "web", member), ReadConsistency.LOCAL)
                .map(stored -> MemberService.read(stored.content()).spec().readyEndpoints())
                .orElse(0);
    }

    private Optional<Condition> healthyCondition() {
        return placement().status().conditions().stream()
                .filter(condition -> condition.type().equals(Placement.HEALTHY))
                .findFirst();
    }

    private MemberCluster cluster(ClusterName name) {
        return MemberCluster.read(
                federation
                        .get(MemberCluster.key(name), ReadConsistency.LOCAL)
                        .orElseThrow()
                        .content());
    }

    private Placement placement() {
        var key = new ResourceKey(ResourceType.PLACEMENTS, Namespace.of("shop"), "web-deployment");
        return Placement.read(federation.get(key, ReadConsistency.LOCAL).orElseThrow().content());
    }

    private Document template() {
        return federation
                .get(webKey(ResourceType.DEPLOYMENTS), ReadConsistency.LOCAL)
                .orElseThrow()
                .content();
    }

    private static ResourceKey webKey(ResourceType type) {
        return new ResourceKey(type, Namespace.of("shop"), "web");
    }

    private void put(ResourceType type, Document object) {
        ApiOnlyMember.put(federation, type, object);
    }

    private void place(String clusters) {
        put(
                ResourceType.PLACEMENTS,
                Document.parse(
                        """
                        {"apiVersion": "portolan.dev/v1alpha1", "kind": "Placement",
                         "metadata": {"namespace": "shop", "name": "web-deployment", "uid": "p1"},
                         "spec": {"workload": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                                  "replicas": 3, "request": {"cpu": "200m", "pods": "1"},
                                  "clusters": [%s],
                                  "dependencies": [{"group": "", "plural": "services", "name": "web"}]}}
                        """
                                .formatted(clusters)));
    }

    private static Document deployment() {
        return Document.parse(
                """
                {"apiVersion": "apps/v1", "kind": "Deployment",
                 "metadata": {"namespace": "shop", "name": "web", "uid": "d1", "generation": 1},
                 "spec": {"replicas": 3, "selector": {"matchLabels": {"app": "web"}},
                          "template": {"metadata": {"labels": {"app": "web"}},
                                       "spec": {"containers": [{"name": "main", "image": "nginx:1.27",
                                           "resources": {"requests": {"cpu": "200m"}}}]}}}}
                """);
    }

    private static Document service() {
        return Document.parse(
                """
                {"apiVersion": "v1", "kind": "Service",
                 "metadata": {"namespace": "shop", "name": "web", "uid": "s1"},
                 "spec": {"selector": {"app": "web"}, "ports": [{"port": 80}]}}
                """);
    }

    private void join(SimulatedCluster member) {
        var secret = Json.mapper().createObjectNode().put("apiVersion", "v1").put("kind", "Secret");
        secret.withObject("/metadata")
                .put("namespace", "portolan-system")
                .put("name", "member-" + member.name());
        secret.withObject("/data")
                .put("token", base64(member.adminToken()))
                .put("ca.crt", base64(member.caCertificate()));
        put(ResourceType.SECRETS, Document.wrap(secret));
        put(
                ResourceType.MEMBER_CLUSTERS,
                Document.parse(
                        """
                        {"apiVersion": "portolan.dev/v1alpha1", "kind": "MemberCluster",
                         "metadata": {"name": "%s", "uid": "uid-%s"},
                         "spec": {"endpoint": "%s",
                                  "credentialsRef": {"namespace": "portolan-system", "name": "member-%s"},
                                  "gateway": {"address": "%s", "port": %d}}}
                        """
                                .formatted(
                                        member.name(),
                                        member.name(),
                                        member.apiUrl(),
                                        member.name(),
                                        member.gateway().address(),
                                        member.gateway().port())));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
