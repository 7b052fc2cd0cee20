package dev.portolan.daemon.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.view.MemberLink;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.view.MemberObjectSource;
import dev.portolan.model.view.MemberViewPorts;
import dev.portolan.model.view.PodStreams;
import dev.portolan.model.view.ResourceMetricsSource;
import dev.portolan.model.view.ResourceMetricsSource.Usage;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.diff.TemplateDryRun;
import dev.portolan.propagation.runtime.MembersRuntime;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Tests the members' side of the federated view on a follower, against an API server without
 * controllers.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
class MemberViewPortsIT {
    private static final ClusterName EDGE = new ClusterName("edge");
    private static final Namespace DEFAULT = Namespace.of("default");
    private static final String COPY =
            "labels: {portolan.dev/federation: ours}, annotations: {portolan.dev/revision: '7'}";
    private static final String METRICS =
            """
            {"items": [{"metadata": {"namespace": "default", "name": "web"}, "timestamp": "2026-05-01T12:00:00Z",
                        "usage": {"cpu": "2", "memory": "1Gi"}, "containers": [{"name": "main", "usage": {"cpu": "1500u", "memory": "3Ki"}}]}]}
            """;

    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final InMemoryStore federation = lifecycle.add("store", new InMemoryStore());
    private final ApiOnlyMember member =
            lifecycle.add(
                    "member",
                    new ApiOnlyMember(
                            "edge",
                            new NonResourceRoute(
                                    "/apis/metrics.k8s.io/",
                                    false,
                                    _ -> ApiResponse.json(200, Document.parse(METRICS))),
                            new NonResourceRoute(
                                    "/api/v1/namespaces/default/pods/huge",
                                    false,
                                    _ ->
                                            ApiResponse.json(
                                                    200,
                                                    Json.tree(
                                                            Map.of(
                                                                    "padding",
                                                                    "x".repeat(4 << 20))))),
                            new NonResourceRoute(
                                    "/api/v1/namespaces/broken/pods",
                                    false,
                                    _ -> ApiResponse.json(200, Document.parse("{\"items\": [1]}"))),
                            new NonResourceRoute(
                                    "/api/v1/namespaces/default/pods/web/log",
                                    false,
                                    _ ->
                                            new FailureStatus(
                                                            403,
                                                            "Forbidden",
                                                            "User \"portolan\" cannot get pods/log")
                                                    .toResponse()),
                            new NonResourceRoute(
                                    "/apis/apps/v1/namespaces/default/replicasets/unreadable",
                                    false,
                                    request ->
                                            request.method().equals("GET")
                                                    ? new FailureStatus(
                                                                    429,
                                                                    "TooManyRequests",
                                                                    "try again")
                                                            .toResponse()
                                                    : new FailureStatus(
                                                                    422,
                                                                    "Invalid",
                                                                    "the member's secret")
                                                            .toResponse()),
                            new NonResourceRoute(
                                    "/api/v1/namespaces/default/pods/web/exec",
                                    false,
                                    _ -> ApiResponse.text(200, "not upgraded"))));
    private MemberViewPorts ports;

    @BeforeAll
    void connect() {
        member.join(federation);
        var follower =
                new Leadership() {
                    @Override
                    public Optional<Term> leaderTerm() {
                        return Optional.empty();
                    }

                    @Override
                    public void onChange(Runnable listener) {}
                };
        MembersRuntime runtime =
                lifecycle.add(
                        "runtime",
                        MembersRuntime.start(
                                new ControllerRuntime.Ports(
                                        federation, follower, (_, _, _, _) -> {}),
                                federation,
                                MemberWriteObserver.NONE,
                                MembersRuntime.Extensions.NONE,
                                MembersOptions.DEFAULTS,
                                new FederationUid("ours"),
                                InstantSource.system()));
        await().ignoreException(MemberException.class).until(() -> runtime.link(EDGE) != null);
        ports = MemberLink.ports(runtime::link, new TemplateDryRun(runtime::link, federation));
        put(ResourceType.DEPLOYMENTS, "web", 10, COPY);
        put(ResourceType.REPLICA_SETS, "web-1", 10, ownedBy("Deployment", "web"));
        put(ResourceType.REPLICA_SETS, "own", 10, "labels: {}");
        put(ResourceType.REPLICA_SETS, "other", 10, COPY.replace("ours", "theirs"));
        put(ResourceType.REPLICA_SETS, "internal", 10, "labels: {portolan.dev/federation: ours}");
    }

    @AfterAll
    void stop() {
        lifecycle.close();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            textBlock =
                    """
                    created by a copy,            web-1-a,    11, true,  web-1,    deployment/web
                    adopted and older,            web-1-b,    9,  true,  web-1,
                    adopted with another name,    vault-c,    11, true,  web-1,
                    adopted with a chosen name,   web-1-d,    11, false, web-1,
                    the member's own,             own-e,      11, true,  own,
                    of another federation,        other-f,    11, true,  other,
                    generated by Portolan,        internal-g, 11, true,  internal,
                    with an owner that is gone,   gone-h,     11, true,  gone,
                    """)
    void aPodIsManagedOnlyIfACopyCreatedIt(
            String description,
            String name,
            int hour,
            boolean generated,
            String owner,
            String template)
            throws InterruptedException {
        put(
                ResourceType.PODS,
                name,
                hour,
                COPY
                        + ", "
                        + ownedBy("ReplicaSet", owner)
                        + (generated ? ", generateName: x-" : ""));

        MemberObject pod = ports.objects().get(EDGE, pod(name)).orElseThrow();

        assertThat(pod.template().map(Object::toString))
                .as(description)
                .isEqualTo(Optional.ofNullable(template));
    }

    @Test
    void readsUsageFromMetricsServer() throws InterruptedException {
        ResourceMetricsSource.MemberUsage usage = ports.metrics().usage(EDGE);

        assertThat(usage.nodes().getFirst().usage()).isEqualTo(new Usage(2_000_000_000L, 1L << 30));
        assertThat(usage.pods().values().iterator().next().containers())
                .containsExactly(Map.entry("main", new Usage(1_500_000, 3072)));
    }

    @Test
    void aPageOfLargeObjectsIsShorterAndLeavesNoneOut() throws InterruptedException {
        String metadata =
                "labels: {size: large}, annotations: {a: %s}".formatted("x".repeat(1_000_000));
        IntStream.range(0, 10).forEach(i -> put(ResourceType.PODS, "large-" + i, 11, metadata));

        List<Integer> sizes = new ArrayList<>();
        String next = "";
        do {
            var page =
                    ports.objects()
                            .list(
                                    EDGE,
                                    new MemberObjectSource.PageRequest(
                                            ResourceType.PODS,
                                            Namespace.NONE,
                                            "size=large",
                                            next,
                                            500,
                                            _ -> true));
            sizes.add(page.items().size());
            next = page.next();
        } while (!next.isEmpty());

        assertThat(sizes).containsExactly(8, 2);
    }

    @Test
    void aMemberWhosePageBreaksDoesNotCountAsDown() {
        var all =
                new MemberObjectSource.PageRequest(
                        ResourceType.PODS, Namespace.of("broken"), "", "", 500, _ -> false);

        assertThatThrownBy(() -> ports.objects().list(EDGE, all))
                .isInstanceOfSatisfying(
                        MemberException.class,
                        e -> assertThat(e.reason()).isEqualTo(MemberException.Reason.SERVER_ERROR));
    }

    @Test
    void refusesAnOversizedObject() {
        assertThatThrownBy(() -> ports.objects().get(EDGE, pod("huge")))
                .hasMessageContaining("larger than 3 MiB");
    }

    @Test
    void aMissingPermissionSaysToJoinAgain() {
        assertThatThrownBy(() ->
                        ports.streams()
                                .open(
                                        new PodStreams.Request(
                                                EDGE,
                                                pod("web"),
                                                "log",
                                                Map.of(),
                                                Map.of(),
                                                Optional.empty())))
                .hasMessageContaining("run `portolan join` for it again");
    }

    @Test
    void aConnectionThatWasNotUpgradedIsNotHandedOut() {
        assertThatThrownBy(() ->
                        ports.streams()
                                .open(
                                        new PodStreams.Request(
                                                EDGE,
                                                pod("web"),
                                                "exec",
                                                Map.of(),
                                                Map.of("Upgrade", List.of("SPDY/3.1")),
                                                Optional.empty())))
                .isInstanceOf(MemberException.class)
                .hasMessageContaining("HTTP 200");
    }

    @Test
    void aDryRunDoesNotTouchTheMembersOwnObject() throws InterruptedException {
        Document template =
                KubectlApply.read(
                                "test",
                                "{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: own,"
                                        + " namespace: default}}")
                        .getFirst();

        assertThat(
                        ports.dryRun()
                                .objections(
                                        new ResourceKey(ResourceType.REPLICA_SETS, DEFAULT, "own"),
                                        template,
                                        new ClusterReplicas(EDGE, 1)))
                .singleElement()
                .asString()
                .contains("not managed by this federation");
    }

    @Test
    void aDryRunAppliesOverridePolicies() throws InterruptedException {
        List<Document> objects =
                KubectlApply.read(
                        "test",
                        """
                        apiVersion: portolan.dev/v1alpha1
                        kind: OverridePolicy
                        metadata: {name: o, namespace: default}
                        spec:
                          resourceSelectors: [{apiVersion: v1, kind: ConfigMap}]
                          overrides: [{name: r, jsonPatch: [{op: replace, path: /data/absent, value: x}]}]
                        ---
                        {apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: default}}
                        """);
        federation.write(
                Write.create(
                        new ResourceKey(ResourceType.OVERRIDE_POLICIES, DEFAULT, "o"),
                        objects.getFirst()));

        assertThat(
                        ports.dryRun()
                                .objections(
                                        new ResourceKey(ResourceType.CONFIG_MAPS, DEFAULT, "c"),
                                        objects.getLast(),
                                        new ClusterReplicas(EDGE, 0)))
                .singleElement()
                .asString()
                .contains("would not get it", "OverridePolicy/o/r");
    }

    @Test
    void aDryRunIsNotSentIfTheObjectCannotBeRead() throws InterruptedException {
        Document template =
                KubectlApply.read(
                                "test",
                                "{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name:"
                                        + " unreadable, namespace: default}}")
                        .getFirst();

        assertThat(
                        ports.dryRun()
                                .objections(
                                        new ResourceKey(
                                                ResourceType.REPLICA_SETS, DEFAULT, "unreadable"),
                                        template,
                                        new ClusterReplicas(EDGE, 1)))
                .singleElement()
                .asString()
                .contains("try again");
    }

    @ParameterizedTest
    @CsvSource({"9, false", "11, true"})
    void aControllerOfAnyKindCannotAdoptAnOlderPod(int hour, boolean managed)
            throws InterruptedException {
        put(ResourceType.CRON_JOBS, "operator", 10, COPY);
        put(
                ResourceType.PODS,
                "vault",
                hour,
                ownedBy("CronJob", "operator").replace("apps/v1", "batch/v1"));

        assertThat(ports.objects().get(EDGE, pod("vault")).orElseThrow().template().isPresent())
                .isEqualTo(managed);
    }

    @ParameterizedTest
    @CsvSource({"kubectl, false", "operator, true"})
    void anOperatorCannotAdoptANewerPodOfAnotherClient(String creator, boolean managed)
            throws InterruptedException {
        put(ResourceType.CRON_JOBS, "operator", 10, COPY);
        put(
                ResourceType.PODS,
                "newer",
                11,
                ownedBy("CronJob", "operator").replace("apps/v1", "batch/v1")
                        + """
                        , managedFields: [
                          {manager: %s, fieldsV1: {'f:spec': {'f:containers': {'k:{"name":"a"}': {'f:name': {}}}}}},
                          {manager: operator, fieldsV1: {'f:metadata': {'f:ownerReferences': {'k:{"uid":"uid-operator"}': {}}}}}]
                        """
                                .formatted(creator));

        assertThat(ports.objects().get(EDGE, pod("newer")).orElseThrow().template().isPresent())
                .isEqualTo(managed);
    }

    private static ResourceKey pod(String name) {
        return new ResourceKey(ResourceType.PODS, DEFAULT, name);
    }

    private static String ownedBy(String kind, String name) {
        return "ownerReferences: [{apiVersion: apps/v1, kind: %s, name: %s, uid: uid-%s, controller: true}]"
                .formatted(kind, name, name);
    }

    private void put(ResourceType type, String name, int hour, String metadata) {
        member.put(
                type,
                KubectlApply.read(
                                "test",
                                "{apiVersion: v1, kind: Any, metadata: {namespace: default, name: %s, uid: uid-%s, creationTimestamp: '2026-05-01T%02d:00:00Z', %s}}"
                                        .formatted(name, name, hour, metadata))
                        .getFirst());
    }
}
