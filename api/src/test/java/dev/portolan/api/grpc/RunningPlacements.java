package dev.portolan.api.grpc;

import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import dev.portolan.api.Endpoint;
import dev.portolan.api.StoreProbe;
import dev.portolan.api.SystemObjects;
import dev.portolan.api.admission.BuiltInAdmissions;
import dev.portolan.api.kube.verb.ObjectVerbs;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Identity;
import dev.portolan.control.ControlNode;
import dev.portolan.control.LocalCluster;
import dev.portolan.control.placement.PlacementDriver;
import dev.portolan.control.placement.RecalledDecisions;
import dev.portolan.control.placement.RehearsedWhatIf;
import dev.portolan.model.fixture.FakeControlCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.PluginCaller;
import dev.portolan.model.placement.Verdict;
import dev.portolan.model.rebalance.Proposal;
import dev.portolan.model.rebalance.Value;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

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
 * A test fixture that serves the placement API from a real control node with its log and scheduling loop. Only the scheduling algorithm is a stub, which places everything on the cluster {@code fra}. A policy selects every Deployment in the namespace {@code shop}.
 */
final class RunningPlacements implements AutoCloseable {
    static final String TOKEN = "secret";

    /**
 * The token of a user whose only role is {@code edit} in {@code shop}.
 */
    static final String EDITOR = "editor-token";

    /** The token of a user without any role. */
    static final String NO_ROLES = "no-roles-token";

    /**
 * The most replicas of a workload that the stub scheduler places.
 */
    private static final int ROOM = 100;

    static final Namespace SHOP = new Namespace("shop");
    private static final Duration START = Duration.ofSeconds(30);

    private final Vertx vertx = Vertx.vertx();
    private final CertificateAuthority authority =
            CertificateAuthority.inMemory("test", InstantSource.system());
    private final LocalCluster cluster;
    private final StoreProbe store;
    private final PlacementDriver placing;
    private final PlacementServer server;
    private final GrpcCalls calls;

    RunningPlacements(Path folder) {
        InstantSource clock = InstantSource.system();
        RandomGenerator random = RandomGenerator.getDefault();
        KindRegistry kinds = KindRegistry.federation();
        cluster = LocalCluster.start(1, folder, clock, RunningPlacements::fail, all -> all);
        cluster.awaitReady(START);
        ControlNode node = cluster.nodes().getFirst();
        store = new StoreProbe(node.store());
        SystemObjects system = new SystemObjects(store, clock, random);
        system.ensureNamespaces(List.of("default", SHOP.name()));
        system.ensureRoles(kinds);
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
        placing =
                new PlacementDriver(
                        node.store(),
                        node.committer(),
                        node.leadership(),
                        node.events(),
                        RunningPlacements::decide,
                        PluginCaller.none(),
                        clock);
        placing.start();
        server =
                PlacementServer.start(
                        vertx,
                        Endpoint.of("127.0.0.1", 0, authority)
                                .withTokens(
                                        new BearerTokens(
                                                Map.of(
                                                        TOKEN,
                                                        Identity.administrator("alice"),
                                                        NO_ROLES,
                                                        new Identity("nora", List.of()),
                                                        EDITOR,
                                                        new Identity("bob", List.of())))),
                        store,
                        new StoredPlacements(
                                store,
                                placing,
                                new RecalledDecisions(RunningPlacements::decide, node::state),
                                new RehearsedWhatIf(RunningPlacements::decide, node::state, clock),
                                budget -> new Proposal(Value.ZERO, Value.ZERO, List.of()),
                                new ObjectVerbs(
                                        store,
                                        BuiltInAdmissions.inOrder(kinds),
                                        false,
                                        clock,
                                        random),
                                kinds,
                                clock),
                        new FakeControlCluster(),
                        node.backups(),
                        () -> node.leadership().leading().isPresent());
        calls = new GrpcCalls(vertx, authority, server.port());
    }

    private static void fail(String what, Throwable cause) {
        throw new AssertionError(what, cause);
    }

    private static Plan decide(FleetView fleet, PlacementRequest request, Instant now) {
        int replicas = Math.min(ROOM, request.workload().replicas());
        List<ClusterReplicas> places =
                fleet.members().stream()
                        .map(member -> new ClusterReplicas(member.name(), replicas))
                        .toList();
        List<Verdict> verdicts =
                fleet.members().stream()
                        .map(member ->
                                new Verdict(
                                        member.name(),
                                        replicas,
                                        replicas,
                                        100,
                                        List.of(),
                                        "",
                                        "there is no other"))
                        .toList();
        return new Plan(
                request.workload(),
                request.policy(),
                fleet.basedOn(),
                places,
                request.workload().replicas() - replicas,
                0,
                false,
                verdicts,
                verdicts,
                Map.of(),
                "all to fra");
    }

    /**
 * Returns the shared client, which has no client certificate.
 */
    GrpcCalls calls() {
        return calls;
    }

    /**
 * Creates a client that authenticates with an administrator's client certificate.
 */
    GrpcCalls callsWithCertificate(String user) {
        return new GrpcCalls(
                vertx,
                authority,
                server.port(),
                Optional.of(authority.issueClient(Identity.administrator(user))));
    }

    int port() {
        return server.port();
    }

    String certificateOfAuthority() {
        return authority.certificatePem();
    }

    StoreProbe store() {
        return store;
    }

    Optional<StoredObject> deployment(String name) {
        return store.get(
                new ResourceKey(ResourceType.DEPLOYMENTS, SHOP, name), ReadLevel.LINEARIZABLE);
    }

    Optional<StoredObject> placement(String name) {
        return store.get(
                new ResourceKey(ResourceType.PLACEMENTS, SHOP, name + "-deployment"),
                ReadLevel.LINEARIZABLE);
    }

    private void create(ResourceKey key, Document content) {
        store.write(List.of(Write.create(key, content)));
    }

    @Override
    public void close() throws Exception {
        calls.close();
        server.close();
        placing.close();
        cluster.close();
        GrpcCalls.get(vertx.close());
    }
}
