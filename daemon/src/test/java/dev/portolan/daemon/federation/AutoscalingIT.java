package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.simulator.PodLoad;
import dev.portolan.simulator.SimulatedCluster;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tests autoscalers and schedules with the real kubectl against two simulated members. Each test
 * has its namespace.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("slow")
class AutoscalingIT {
    private static final int NETWORK_OCTET = 113;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Path EXAMPLES = Path.of("../deploy/examples").toAbsolutePath();
    private static final String NO_WINDOW =
            "{\"spec\": {\"behavior\": {\"scaleDown\": {\"stabilizationWindowSeconds\": 0}}}}";

    private KubectlFederation federation;
    private SimulatedCluster frankfurt;
    private SimulatedCluster london;
    private Namespace namespace;
    private int namespaces;

    @BeforeAll
    void start(@TempDir Path home) throws Exception {
        federation = KubectlFederation.start(2, NETWORK_OCTET, home);
        frankfurt = federation.federation().fleet().members().getFirst();
        london = federation.federation().fleet().members().getLast();
    }

    @AfterAll
    void stop() {
        federation.close();
    }

    @BeforeEach
    void applyTheExample() throws Exception {
        setLoad(PodLoad.cpuPercent(50));
        namespace = Namespace.of("shop-" + ++namespaces);
        federation.run("create", "namespace", namespace.name());
        run("apply", "-f", EXAMPLES.resolve("autoscaling.yaml").toString());
        awaitShares(1, 1);
    }

    @AfterEach
    void deleteTheNamespace() throws Exception {
        federation.run("delete", "namespace", namespace.name(), "--wait=false");
    }

    @Test
    void followsTheLoadOfAllMembersButNotMissingMetrics() throws Exception {
        london.setPodLoad(PodLoad.cpuPercent(150));
        awaitShares(3, 3);
        awaitReason("TooManyReplicas");
        await().atMost(TIMEOUT)
                .until(() -> autoscaler().at("status", "currentReplicas").asInt() == 6);

        assertThat(run("get", "hpa")).containsPattern("Deployment/shop +cpu: \\d+%/50% +2 +6 +6");
        assertThat(run("describe", "hpa"))
                .contains(
                        "ValidMetricFound",
                        "New size: 6; reason: cpu resource utilization (percentage of request)"
                                + " above target");
        assertThat(
                        run(
                                "get",
                                "deployment",
                                "shop",
                                "-o",
                                "jsonpath={.metadata.managedFields[?(@.subresource=='scale')].manager}"))
                .isEqualTo("portolan-autoscaler");

        london.setPodLoad(PodLoad.UNKNOWN);
        frankfurt.setPodLoad(PodLoad.cpuPercent(1));
        awaitReason("MissingMetrics");
        run("patch", "hpa", "shop", "-p", NO_WINDOW);
        frankfurt.setPodLoad(PodLoad.cpuPercent(20));
        await().atMost(TIMEOUT)
                .until(() ->
                        autoscaler()
                                        .node()
                                        .at(
                                                "/status/currentMetrics/0/resource/current/averageUtilization")
                                        .asInt()
                                == 20);
        assertThat(autoscaler().at("status", "desiredReplicas").asInt()).isEqualTo(6);

        setLoad(PodLoad.UNKNOWN);
        awaitReason("FailedGetResourceMetric");
        assertThat(run("get", "hpa.v1.autoscaling", "-o", "yaml")).contains("desiredReplicas: 6");
        assertThat(run("describe", "hpa")).contains("<unknown> / 50%");

        setLoad(PodLoad.cpuPercent(1));
        awaitShares(1, 1);
    }

    @Test
    void aDuplicatedWorkloadGrowsButDoesNotShrinkWhileAMemberIsLost() throws Exception {
        run(
                "patch",
                "placementpolicy",
                "shop",
                "--type=merge",
                "-p",
                "{\"spec\": {\"replicas\": {\"mode\": \"Duplicate\"}}}");
        awaitShares(2, 2);
        london.kill();
        try {
            frankfurt.setPodLoad(PodLoad.cpuPercent(100));
            await().atMost(TIMEOUT)
                    .until(() -> autoscaler().at("status", "currentReplicas").asInt() == 6);
            frankfurt.setPodLoad(PodLoad.cpuPercent(1));
            awaitReason("MissingMetrics");
            run("patch", "hpa", "shop", "-p", NO_WINDOW);
            await().atMost(TIMEOUT)
                    .until(() ->
                            autoscaler()
                                    .at("status")
                                    .toString()
                                    .contains("member gcp-london is not Ready"));
            assertThat(autoscaler().at("status", "desiredReplicas").asInt()).isEqualTo(6);
        } finally {
            london.restart();
        }
        london.setPodLoad(PodLoad.cpuPercent(1));
        await().atMost(TIMEOUT)
                .until(() -> autoscaler().at("status", "desiredReplicas").asInt() == 2);
    }

    @Test
    void runsInTheMembersOnlyOnRequestAndTakesOverTheirCount() throws Exception {
        federation
                .federation()
                .apply(
                        namespace,
                        """
                        {apiVersion: portolan.dev/v1alpha1, kind: PlacementPolicy, metadata: {name: autoscalers},
                         spec: {resourceSelectors: [{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler}]}}
                        """);
        awaitReason("ValidMetricFound");
        assertThat(find(london.store(), ResourceType.AUTOSCALERS)).isEmpty();

        run("annotate", "hpa", "shop", Autoscaler.PER_MEMBER_ANNOTATION + "=true");
        awaitReason(Autoscaler.PER_MEMBER_REASON);
        await().atMost(TIMEOUT)
                .until(() -> find(london.store(), ResourceType.AUTOSCALERS).isPresent());
        await().atMost(TIMEOUT)
                .until(() -> { // Simulated members run no autoscaler.
                    StoredObject copy =
                            find(london.store(), ResourceType.DEPLOYMENTS).orElseThrow();
                    london.store()
                            .write(
                                    Write.update(
                                            copy.key(),
                                            copy.content()
                                                    .edit(root ->
                                                            root.withObject("/spec")
                                                                    .put("replicas", 3)),
                                            copy.revision()));
                    return autoscaler().at("status", "currentReplicas").asInt() == 4;
                });

        run("annotate", "hpa", "shop", Autoscaler.PER_MEMBER_ANNOTATION + "-");
        awaitShares(2, 2);
        awaitReason("ValidMetricFound");
        assertThat(find(london.store(), ResourceType.AUTOSCALERS)).isEmpty();

        Document own = autoscaler().edit(root -> root.remove("status"));
        london.store().write(Write.create(key(ResourceType.AUTOSCALERS), own));
        awaitReason("ScaledByMember");
    }

    @Test
    void twoAutoscalersOnOneTargetAreRefusedOrDoNothing() throws Exception {
        assertThat(
                        federation
                                .kubectl()
                                .run(
                                        "-n",
                                        namespace.name(),
                                        "autoscale",
                                        "deployment/shop",
                                        "--name=second",
                                        "--max=9")
                                .err())
                .contains(
                        "spec.scaleTargetRef: Forbidden",
                        "HorizontalPodAutoscaler shop already targets Deployment/shop");

        Document second =
                autoscaler()
                        .edit(root -> {
                            root.withObject("/metadata").put("name", "second").put("uid", "second");
                            root.withObject("/spec").put("minReplicas", 6);
                        });
        store().write(
                        Write.create(
                                new ResourceKey(ResourceType.AUTOSCALERS, namespace, "second"),
                                second));
        awaitReason("AmbiguousSelector");
        assertThat(
                        find(store(), ResourceType.DEPLOYMENTS)
                                .orElseThrow()
                                .content()
                                .at("spec", "replicas")
                                .asInt())
                .isEqualTo(2);

        String queue =
                "{\"spec\": {\"metrics\": [{\"type\": \"External\", \"external\": {\"metric\":"
                        + " {\"name\": \"queue\"}, \"target\": {\"type\": \"Value\", \"value\":"
                        + " 5}}}]}}";
        var patched =
                federation.kubectl().run("-n", namespace.name(), "patch", "hpa/shop", "-p", queue);
        assertThat(patched.err()).contains("Warning: there is no PrometheusServer default");

        run("delete", "hpa", "shop");
        awaitShares(3, 3);
    }

    @Test
    void aScheduleRaisesTheBoundsOrSetsTheReplicas() throws Exception {
        run("create", "deployment", "preview", "--image=web:1", "--replicas=5");
        run("apply", "-f", EXAMPLES.resolve("scaling-schedule.yaml").toString());
        run("wait", "scalingschedules", "--all", "--for=condition=Ready", "--timeout=60s");
        assertThat(run("get", "deployment", "preview", "-o", "jsonpath={.spec.replicas}"))
                .isIn("0", "2");

        // The example's next rule may be due during this test.
        run(
                "patch",
                "scalingschedule",
                "preview",
                "--type=merge",
                "-p",
                """
                {"spec": {"rules": [{"name": "far", "schedule": "0 0 1 %d *", "replicas": 3}]}}
                """
                        .formatted(LocalDate.now(ZoneOffset.UTC).plusMonths(6).getMonthValue()));
        run(
                "wait",
                "scalingschedule/preview",
                "--for=jsonpath={.status.active}=far",
                "--timeout=60s");
        run("scale", "deployment/preview", "--replicas=7");
        run(
                "patch",
                "scalingschedule",
                "shop",
                "--type=merge",
                "-p",
                """
                {"spec": {"rules": [{"name": "always", "schedule": "@hourly", "duration": "2h", "minReplicas": 12}]}}
                """);
        awaitShares(6, 6);
        // The autoscaler can read the edit one period before the schedule's status shows it.
        run(
                "wait",
                "scalingschedule/shop",
                "--for=jsonpath={.status.active}=always",
                "--timeout=60s");
        assertThat(run("get", "scalingschedule", "shop")).containsPattern("True +always");
        assertThat(autoscaler().at("spec", "maxReplicas").asInt()).isEqualTo(6);

        run("delete", "scalingschedule", "shop");
        awaitShares(3, 3);
        assertThat(run("get", "deployment", "preview", "-o", "jsonpath={.spec.replicas}"))
                .as("a change by hand lasts until the next rule")
                .isEqualTo("7");
    }

    @Test
    void nobodyScalesMoreThanKubernetesWouldAllow() throws Exception {
        run("create", "role", "scheduler", "--verb=create,get", "--resource=scalingschedules");
        run("create", "rolebinding", "ann", "--role=scheduler", "--user=ann");
        run("create", "rolebinding", "bob", "--clusterrole=edit", "--user=bob");
        String schedules = EXAMPLES.resolve("scaling-schedule.yaml").toString();
        assertThat(
                        federation
                                .kubectl()
                                .run("-n", namespace.name(), "--as=ann", "create", "-f", schedules)
                                .err())
                .contains("\"horizontalpodautoscalers\"", "\"deployments/scale\"");
        run("--as=bob", "create", "--dry-run=server", "-f", schedules);

        federation.apply(
                pools("Cluster", "globalpools", "GlobalPool")
                        + pools("Namespaced", "pools", "Pool"));
        run("wait", "--for=condition=Established", "crd", "--all");
        for (String kind : List.of("GlobalPool", "Pool")) {
            federation.apply(
                    """
                    ---
                    {apiVersion: example.com/v1, kind: %2$s, metadata: {name: shop, namespace: %1$s}, spec: {size: 1}}
                    ---
                    {apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, metadata: {name: %3$s, namespace: %1$s},
                     spec: {scaleTargetRef: {apiVersion: example.com/v1, kind: %2$s, name: shop}, minReplicas: 3, maxReplicas: 3}}
                    """
                            .formatted(namespace, kind, kind.toLowerCase(Locale.ROOT)));
        }
        run("wait", "pool/shop", "--for=jsonpath={.spec.size}=3", "--timeout=60s");
        run("wait", "hpa/globalpool", "--for=condition=AbleToScale=False", "--timeout=60s");
        assertThat(run("get", "globalpool/shop", "-o", "jsonpath={.spec.size}")).isEqualTo("1");
    }

    private static String pools(String scope, String plural, String kind) {
        return """
        ---
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: %2$s.example.com}
        spec:
          group: example.com
          scope: %1$s
          names: {plural: %2$s, kind: %3$s}
          versions:
            - name: v1
              served: true
              storage: true
              subresources: {scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}}
              schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
        """
                .formatted(scope, plural, kind);
    }

    private void setLoad(PodLoad load) {
        frankfurt.setPodLoad(load);
        london.setPodLoad(load);
    }

    private void awaitShares(int inFrankfurt, int inLondon) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        Stream.of(frankfurt, london)
                                                .map(member ->
                                                        find(
                                                                        member.store(),
                                                                        ResourceType.DEPLOYMENTS)
                                                                .map(copy ->
                                                                        copy.content()
                                                                                .at(
                                                                                        "spec",
                                                                                        "replicas")
                                                                                .asInt())
                                                                .orElse(0)))
                                .containsExactly(inFrankfurt, inLondon));
    }

    private void awaitReason(String reason) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        autoscaler()
                                                .at("status", "conditions")
                                                .findValuesAsText("reason"))
                                .contains(reason));
    }

    private Document autoscaler() {
        return find(store(), ResourceType.AUTOSCALERS).orElseThrow().content();
    }

    private ResourceStore store() {
        return federation.federation().nodes().getFirst().control().store();
    }

    private Optional<StoredObject> find(ResourceStore store, ResourceType type) {
        return store.get(key(type), ReadConsistency.LOCAL);
    }

    private ResourceKey key(ResourceType type) {
        return new ResourceKey(type, namespace, "shop");
    }

    private String run(String... arguments) throws Exception {
        return federation.run(
                Stream.concat(Stream.of("-n", namespace.name()), Stream.of(arguments))
                        .toArray(String[]::new));
    }
}
