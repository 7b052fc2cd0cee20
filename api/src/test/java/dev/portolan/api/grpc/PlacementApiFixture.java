package dev.portolan.api.grpc;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import dev.portolan.api.InstrumentedStore;
import dev.portolan.api.SystemObjectInitializer;
import dev.portolan.api.admission.BuiltInAdmissionChecks;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.engines.LocalControlCluster;
import dev.portolan.model.fixture.FakeControlCluster;
import dev.portolan.model.fixture.FakeControlUpgrade;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementPluginClient;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.rebalance.ObjectiveValue;
import dev.portolan.model.rebalance.RebalanceProposal;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.scheduler.loop.SchedulingLoopDriver;
import dev.portolan.scheduler.loop.whatif.DecisionReplayer;
import dev.portolan.scheduler.loop.whatif.SimulatedWhatIf;

import io.vertx.core.Vertx;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A test fixture that serves the placement API from a real control node with its log and scheduling
 * loop. Only the scheduling algorithm is a stub, which places everything on the cluster {@code
 * fra}. A policy selects every Deployment in the namespace {@code shop}.
 */
final class PlacementApiFixture implements AutoCloseable {
    static final String ADMIN_TOKEN = "secret";

    /** The token of a user whose only role is {@code edit} in {@code shop}. */
    static final String EDITOR_TOKEN = "editor-token";

    /** The token of a user without any role. */
    static final String NO_ROLES_TOKEN = "no-roles-token";

    /** The most replicas of a workload that the stub scheduler places. */
    private static final int MAX_REPLICAS = 100;

    static final Namespace SHOP = new Namespace("shop");
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    private final Vertx vertx = Vertx.vertx();
    private final CertificateAuthority authority =
            CertificateAuthority.inMemory("test", InstantSource.system());
    private final LocalControlCluster cluster;
    private final InstrumentedStore store;
    private final SchedulingLoopDriver schedulingLoop;
    private final GrpcApiServer server;
    private final TestGrpcClient client;

    PlacementApiFixture(Path directory) {
        InstantSource clock = InstantSource.system();
        RandomGenerator random = RandomGenerator.getDefault();
        KindRegistry kinds = KindRegistry.federation();
        cluster =
                LocalControlCluster.start(
                        1, directory, clock, PlacementApiFixture::fail, all -> all);
        cluster.awaitReady(START_TIMEOUT);
        ControlNode node = cluster.nodes().getFirst();
        store = new InstrumentedStore(node.store());
        SystemObjectInitializer initializer = new SystemObjectInitializer(store, clock, random);
        initializer.ensureNamespaces(List.of("default", SHOP.name()));
        initializer.ensureRoles(kinds);
        create(
                new ResourceKey(ResourceType.ROLE_BINDINGS, SHOP, "editors"),
                Document.parse(
                        """
                        {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding",
                         "metadata": {"name": "editors", "namespace": "shop"},
                         "subjects": [{"kind": "User", "name": "bob"}],
                         "roleRef": {"kind": "ClusterRole", "name": "edit"}}
                        """));
        create(ResourceKey.of(ResourceType.MEMBER_CLUSTERS, "fra"), aCluster("fra").document());
        create(
                new ResourceKey(ResourceType.PLACEMENT_POLICIES, SHOP, "all"),
                aPolicy("all").inNamespace(SHOP.name()).document());
        schedulingLoop =
                new SchedulingLoopDriver(
                        node.store(),
                        node.committer(),
                        node.leadership(),
                        node.events(),
                        PlacementApiFixture::schedule,
                        PlacementPluginClient.none(),
                        clock,
                        _ -> {});
        schedulingLoop.start();
        server =
                GrpcApiServer.start(
                        vertx,
                        ServingEndpoint.of("127.0.0.1", 0, authority)
                                .withTokens(
                                        new BearerTokens(
                                                Map.of(
                                                        ADMIN_TOKEN,
                                                        UserIdentity.administrator("alice"),
                                                        NO_ROLES_TOKEN,
                                                        new UserIdentity("nora", List.of()),
                                                        EDITOR_TOKEN,
                                                        new UserIdentity("bob", List.of())))),
                        store,
                        new StoreBackedPlacementOperations(
                                store,
                                schedulingLoop,
                                new DecisionReplayer(PlacementApiFixture::schedule, node::state),
                                new SimulatedWhatIf(
                                        PlacementApiFixture::schedule, node::state, clock),
                                budget ->
                                        new RebalanceProposal(
                                                ObjectiveValue.ZERO,
                                                ObjectiveValue.ZERO,
                                                List.of()),
                                new VerbDispatcher(
                                        store,
                                        BuiltInAdmissionChecks.inOrder(kinds),
                                        false,
                                        clock,
                                        random),
                                kinds,
                                clock),
                        new FakeControlCluster(),
                        new FakeControlUpgrade(),
                        node.backupSource(),
                        () -> node.leadership().leaderTerm().isPresent());
        client = new TestGrpcClient(vertx, authority, server.port());
    }

    private static void fail(String message, Throwable cause) {
        throw new AssertionError(message, cause);
    }

    private static Plan schedule(FleetView fleet, PlacementRequest request, Instant now) {
        int replicas = Math.min(MAX_REPLICAS, request.workload().replicas());
        List<ClusterReplicas> assignments =
                fleet.members().stream()
                        .map(member -> new ClusterReplicas(member.name(), replicas))
                        .toList();
        List<PlacementVerdict> verdicts =
                fleet.members().stream()
                        .map(member ->
                                new PlacementVerdict(
                                        member.name(),
                                        replicas,
                                        Optional.of(replicas),
                                        100,
                                        List.of(),
                                        "",
                                        "there is no other"))
                        .toList();
        return new Plan(
                request.workload(),
                request.policy(),
                fleet.basedOn(),
                assignments,
                request.workload().replicas() - replicas,
                0,
                false,
                List.of(),
                verdicts,
                verdicts,
                Map.of(),
                "all to fra",
                "",
                Map.of(),
                false,
                List.of(),
                List.of());
    }

    /** Returns the shared client, which has no client certificate. */
    TestGrpcClient client() {
        return client;
    }

    /** Creates a client that authenticates with an administrator's client certificate. */
    TestGrpcClient clientWithCertificate(String user) {
        return new TestGrpcClient(
                vertx,
                authority,
                server.port(),
                Optional.of(authority.issueClient(UserIdentity.administrator(user))));
    }

    int port() {
        return server.port();
    }

    String caCertificatePem() {
        return authority.certificatePem();
    }

    InstrumentedStore store() {
        return store;
    }

    Optional<StoredObject> deployment(String name) {
        return store.get(
                new ResourceKey(ResourceType.DEPLOYMENTS, SHOP, name),
                ReadConsistency.LINEARIZABLE);
    }

    Optional<StoredObject> placement(String name) {
        return store.get(
                new ResourceKey(ResourceType.PLACEMENTS, SHOP, name + "-deployment"),
                ReadConsistency.LINEARIZABLE);
    }

    void create(ResourceKey key, Document content) {
        store.write(List.of(Write.create(key, content)));
    }

    @Override
    public void close() throws Exception {
        client.close();
        server.close();
        schedulingLoop.close();
        cluster.close();
        TestGrpcClient.awaitResult(vertx.close());
    }
}
