package dev.portolan.daemon.federation;

import static dev.portolan.daemon.federation.StagedExample.GOOD_IMAGE;
import static dev.portolan.daemon.federation.StagedExample.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.rollout.StagedRollout;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Tests staged rollouts on three simulated members, the first of which is the canary. */
@Timeout(200)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class StagedRolloutIT {
    private static final int NETWORK_OCTET = 130;
    private static final String AWAITS_APPROVAL = "production of version 2 waits for an approval";

    private static TestFederation federation;
    private static IsolatedKubectl kubectl;
    private static String canary;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        Path binary = ExternalPrograms.kubectl();
        federation =
                TestFederation.start(
                        SimulatedFleetSpec.demo().first(3).onFreePorts(NETWORK_OCTET), 3);
        kubectl = new IsolatedKubectl(binary, federation.kubeconfig(), home);
        canary = federation.fleet().members().getFirst().name().value();
        example("default").run("label", "membercluster", canary, "stage=canary");
    }

    @AfterAll
    static void close() {
        if (federation != null) {
            federation.close();
        }
    }

    private static StagedExample example(String namespace) {
        return new StagedExample(federation, kubectl, Namespace.of(namespace));
    }

    private static StagedExample deployed(String namespace) throws Exception {
        StagedExample web = example(namespace);
        web.deploy(web.manifests());
        return web;
    }

    @Test
    void brokenImageStopsAtTheCanaryAndIsRolledBack(@TempDir Path directory) throws Exception {
        StagedExample web = deployed("broken");
        List<List<String>> pods = web.pods();

        web.run("set", "image", "deployment/web", "httpd=missing:2");

        assertThat(web.attempt("rollout", "status", "deployment/web").err())
                .contains("exceeded its progress deadline");
        assertThat(web.portolan(1, "status", "--watch"))
                .contains("RolledBack: wave canary of version 2 has failed in " + canary)
                .contains("image missing:2 cannot be pulled");
        assertThat(web.images()).containsOnly(GOOD_IMAGE);
        eventually(() -> assertThat(web.pods()).isEqualTo(pods));
        assertThat(
                        web.inMembers(
                                ResourceType.DEPLOYMENTS,
                                "web",
                                c -> c.text("metadata", "generation")))
                .endsWith("1", "1");
        eventually(() ->
                assertThat(federation.warnings(web.namespace(), "web", "WaveFailed")).hasSize(1));

        assertThat(web.diff(0, directory, web.manifests())).contains("No member would change");
        assertThat(web.diff(1, directory, web.manifests().replace(GOOD_IMAGE, "busybox:2")))
                .contains("image: " + GOOD_IMAGE, "image: busybox:2")
                .doesNotContain("missing");

        web.portolan(0, "retry");
        web.awaitStatus("RolledBack: wave canary of version 3");

        web.run("rollout", "undo", "deployment/web");
        web.run("rollout", "status", "deployment/web");
        web.awaitStatus("Complete: version 3 was undone");
        assertThat(web.pods()).isEqualTo(pods);
        eventually(() ->
                assertThat(web.run("get", "secrets", "-o", "name").lines())
                        .as("the snapshots of one Deployment and one ConfigMap")
                        .hasSize(2));
    }

    @Test
    void configurationIsStagedAndNeedsAnApproverOfItsOwn() throws Exception {
        StagedExample web = deployed("config");
        List<List<String>> pods = web.pods();
        web.run("create", "rolebinding", "dev", "--clusterrole=edit", "--user=dev");
        web.run("create", "rolebinding", "ops", "--clusterrole=portolan:approve", "--user=ops");

        web.apply(web.manifests().replace("hello", "hi"));

        web.awaitStatus(AWAITS_APPROVAL);
        assertThat(web.greetings()).containsExactly("hi", "hello", "hello");
        assertThat(web.pods().subList(1, 3)).isEqualTo(pods.subList(1, 3));
        eventually(() ->
                assertThat(web.pods().getFirst()).doesNotContainAnyElementsOf(pods.getFirst()));
        eventually(() ->
                assertThat(
                                web.attempt("rollout", "status", "deployment/web", "--watch=false")
                                        .out())
                        .contains("2 out of 6 new replicas have been updated"));

        String approval =
                "{\"approval\": {\"version\": %d, \"wave\": \"production\", \"user\": \"x\"}}";
        assertThat(patch(web, "dev", approval.formatted(2))).contains("Forbidden", "approve");
        assertThat(patch(web, "ops", approval.formatted(3))).contains("spec.approval", "Invalid");
        assertThat(patch(web, "ops", "{\"workload\": {\"name\": \"other\"}}"))
                .contains("Forbidden");
        assertThat(web.attempt("delete", "secrets", "--all", "--as=dev").err())
                .contains("reserved");
        assertThat(patch(web, "ops", approval.formatted(2))).isEmpty();

        web.run("rollout", "status", "deployment/web");
        assertThat(web.portolan(0, "status")).contains("Complete", "approved by ops");
        assertThat(web.greetings()).containsOnly("hi");
    }

    private static String patch(StagedExample web, String user, String spec) throws Exception {
        return web.attempt(
                        "patch",
                        "stagedrollout/web-deployment",
                        "--as=" + user,
                        "--type=merge",
                        "-p={\"spec\": " + spec + "}")
                .err();
    }

    @Test
    void editThatArrivesWithTheRuleIsStaged() throws Exception {
        StagedExample web = example("enabled");
        String staged = web.manifests();
        web.deploy(staged.replaceAll("(?s)  rollout:.*?---", "---"));
        List<List<String>> pods = web.pods();

        web.apply(
                staged.replace("hello", "hi").replace(GOOD_IMAGE, "busybox:2")
                        + """
                        ---
                        apiVersion: portolan.dev/v1alpha1
                        kind: OverridePolicy
                        metadata: {name: web, namespace: %s}
                        spec:
                          resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}]
                          overrides: [{name: mirror, images: [{registry: m.example}], env: [{name: EMPTY, value: ''}]}]
                        """
                                .formatted(web.namespace()));

        StagedRollout.Status status = web.awaitStatus("waits for an approval");
        assertThat(status.stableVersion()).isEqualTo(1);
        eventually(() ->
                assertThat(web.images())
                        .containsExactly("m.example/busybox:2", GOOD_IMAGE, GOOD_IMAGE));
        assertThat(web.greetings()).containsExactly("hi", "hello", "hello");
        assertThat(web.pods().subList(1, 3)).isEqualTo(pods.subList(1, 3));

        web.run("scale", "deployment/web", "--replicas=9");
        eventually(() -> assertThat(web.pods()).allMatch(names -> names.size() == 3));
        assertThat(web.images()).endsWith(GOOD_IMAGE, GOOD_IMAGE);

        web.run("patch", "placementpolicy/web", "--type=merge", "-p={\"spec\":{\"rollout\":null}}");
        eventually(() -> assertThat(web.images()).containsOnly("m.example/busybox:2"));
        eventually(
                () -> assertThat(web.run("get", "stagedrollouts,secrets", "-o", "name")).isEmpty());
    }

    @Test
    void clientsAvoidTheFailedWaveUntilItIsHealthy() throws Exception {
        StagedExample web = example("steered");
        web.deploy(web.manifests().replace("soak: 0s", "soak: 1h"));
        String canaryGateway = "127." + NETWORK_OCTET + ".1.1";
        eventually(() -> assertThat(addresses(web)).contains(canaryGateway).hasSize(3));
        web.run("set", "image", "deployment/web", "httpd=busybox:2");
        web.awaitStatus("soaks");

        // Without schedulable nodes, the canary keeps serving the new pods during its rollback.
        web.cordonCanary(true);
        try {
            web.restartCanaryContainers();

            web.awaitStatus(
                    "RollingBack: wave canary of version 2 has failed in "
                            + canary
                            + ": containers have restarted");
            eventually(() -> assertThat(addresses(web)).doesNotContain(canaryGateway).hasSize(2));
            eventually(() ->
                    assertThat(web.readyImportedSlices()).hasSize(2).noneMatch(canary::equals));
            assertThat(web.run("get", "memberservice", "web." + canary, "-o", "jsonpath={..ready}"))
                    .contains("true");
        } finally {
            web.cordonCanary(false);
        }
        web.awaitStatus("RolledBack");
        eventually(() -> assertThat(addresses(web)).contains(canaryGateway));
    }

    private static List<String> addresses(StagedExample web) {
        return federation
                .resolve("web." + web.namespace() + ".svc.clusterset.local", Type.A)
                .stream()
                .map(Record::rdataToString)
                .toList();
    }

    @Test
    void diffShowsTheResultOfTheLastWave(@TempDir Path directory) throws Exception {
        StagedExample web = deployed("diff");

        assertThat(web.diff(1, directory, web.manifests().replace(GOOD_IMAGE, "busybox:2")))
                .contains("image: busybox:2", "rolls changes out in waves");
    }

    @Test
    void waveThatSelectsNoMemberIsRefused() throws Exception {
        StagedExample web = example("empty");

        assertThat(
                        kubectl.apply(
                                        "empty.yaml",
                                        web.manifests().replace("stage: canary", "a: b"))
                                .err())
                .contains("spec.rollout.waves[0].clusters", "wave canary selects no member");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void newLeaderContinuesTheRollout() throws Exception {
        StagedExample web = deployed("leader");
        web.run("set", "image", "deployment/web", "httpd=busybox:2");
        web.awaitStatus(AWAITS_APPROVAL);
        int leader =
                IntStream.range(0, 3)
                        .filter(node ->
                                federation
                                        .nodes()
                                        .get(node)
                                        .control()
                                        .leadership()
                                        .leaderTerm()
                                        .isPresent())
                        .findFirst()
                        .orElseThrow();
        var survivor = federation.client((leader + 1) % 3);

        federation.nodes().get(leader).close();

        eventually(() ->
                assertThat(
                                survivor.send(
                                                "PATCH",
                                                ControlClient.path(
                                                        ResourceType.DEPLOYMENTS,
                                                        "v1",
                                                        web.namespace(),
                                                        "web"),
                                                "application/merge-patch+json",
                                                "{\"spec\": {\"replicas\": 3}}")
                                        .status())
                        .isEqualTo(200));
        eventually(() -> assertThat(web.pods()).allMatch(names -> names.size() == 1));
        assertThat(web.images()).containsExactly("busybox:2", GOOD_IMAGE, GOOD_IMAGE);
        var approved =
                survivor.send(
                        "PATCH",
                        web.path("web-deployment"),
                        "application/merge-patch+json",
                        "{\"spec\": {\"approval\": {\"version\": 2, \"wave\": \"production\"}}}");
        assertThat(approved.status()).as(approved.message()).isEqualTo(200);
        web.awaitStatus(survivor, "web-deployment", "Complete: version 2");
        assertThat(web.images()).containsOnly("busybox:2");
    }
}
