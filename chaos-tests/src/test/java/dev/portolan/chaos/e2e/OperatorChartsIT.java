package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * Installs charts of the shapes of ingress-nginx, cert-manager and kube-prometheus-stack with one
 * policy each. The members alpha and beta allow operators, and gamma does not.
 */
@EndToEnd
@Tag("long")
class OperatorChartsIT {
    private static final String CHART = "src/test/charts/operator";
    private static final List<String> MEMBERS = List.of("alpha", "beta");

    private final LabFederation federation;
    private TestNamespace namespace;
    private String release;

    OperatorChartsIT(LabFederation federation) {
        this.federation = federation;
    }

    @BeforeAll
    void allowOperators() {
        MEMBERS.forEach(member ->
                assertThat(federation.join(member, "--operators").success())
                        .contains("cluster-admin"));
    }

    @AfterAll
    void revokeOperators() {
        federation.control().run("delete", "crds", "--selector=test=operator-charts");
        for (String member : MEMBERS) {
            federation.join(member, "--operators=false").success();
            federation.member(member).run("delete", "crds", "--selector=test=operator-charts");
            assertThat(federation.member(member).run("get", "clusterrolebindings", "-o=name"))
                    .doesNotContain("portolan:member-operators");
        }
    }

    @BeforeEach
    void createNamespace() {
        namespace = TestNamespace.create(federation, "operator");
        release = namespace.name();
        placeOn("alpha, beta");
    }

    @AfterEach
    void uninstall() {
        try {
            helm("uninstall", release);
            for (String member : MEMBERS) {
                eventually(() ->
                        assertThat(
                                        federation
                                                .member(member)
                                                .in("kube-system")
                                                .run(
                                                        "get",
                                                        "clusterroles,clusterrolebindings,validatingwebhookconfigurations,ingressclasses,roles,services",
                                                        "-o=name"))
                                .doesNotContain(release));
            }
        } finally {
            federation.control().run("delete", "clusterplacementpolicy", release);
            namespace.delete();
        }
    }

    @Test
    void hooksPrepareEveryMemberAndTheirWorkSurvivesAnUpgrade() {
        install("shape=ingress");
        awaitInMembers(
                release,
                "secret/" + release + "-tls",
                "ingressclass/" + release,
                "configmap/" + release);

        String webhook = "validatingwebhookconfiguration/" + release;
        LabKubectl alpha = federation.member("alpha");
        alpha.run(
                "patch",
                webhook,
                "--type=json",
                "-p=[{op: add, path: /webhooks/0/clientConfig/caBundle, value: Y2E=}]");
        federation.control().run("label", webhook, "edited=yes");
        install("shape=ingress");

        assertThat(
                        alpha.field(
                                webhook,
                                "{.metadata.labels.edited} {.webhooks[0].clientConfig.caBundle}"))
                .isEqualTo("yes Y2E=");
    }

    @Test
    void rolesReachKubeSystemAndARefusalNamesTheMissingVerbs() {
        install("shape=certificates");
        awaitInMembers(
                "kube-system",
                "rolebinding/" + release + ":leader",
                "crd/signers.operators.example.com");

        placeOn("alpha, beta, gamma");

        eventually(() ->
                assertThat(status().out())
                        .contains(
                                "Role kube-system/" + release + ":leader",
                                "gamma: ",
                                "escalate on clusterroles",
                                "bind on clusterroles",
                                "gamma does not allow operators",
                                "--operators"));
    }

    @Test
    void aStuckRolloutIsReportedWithItsMembersAndReason() {
        install("shape=ingress");

        namespace
                .control()
                .run("set", "image", "deployment/" + release, "main=localhost/missing:1");

        eventually(() ->
                assertThat(status().out())
                        .contains(
                                "Deployment " + release + "/" + release,
                                "alpha, beta: the rollout has not finished",
                                "localhost/missing:1 cannot be pulled"));
        assertThat(namespace.control().run("get", "deployment/" + release, "-o=yaml"))
                .contains("still in progress in alpha and beta");
    }

    @Test
    void theCrdsOfASubchartArriveEvenWithoutObjects() {
        install("shape=monitoring,definitions.enabled=true");

        awaitInMembers(
                release,
                "crd/alarms.operators.example.com",
                "scrapers.operators.example.com/" + release);
        awaitInMembers("kube-system", "service/" + release);
        eventually(() -> assertThat(status().success()).contains("8 of 8 objects have arrived"));
        Document suggested =
                Document.parse(
                        federation
                                .portolan("policy", "suggest", release, "-n", release, "-o", "json")
                                .success());
        assertThat(suggested.at("spec", "resourceSelectors"))
                .isEqualTo(
                        federation
                                .control()
                                .get("clusterplacementpolicy/" + release)
                                .at("spec", "resourceSelectors"));
    }

    private void placeOn(String members) {
        federation
                .control()
                .apply(
                        """
                        apiVersion: portolan.dev/v1alpha1
                        kind: ClusterPlacementPolicy
                        metadata: {name: %1$s}
                        spec:
                          resourceSelectors: [{helmRelease: %1$s, namespace: %1$s}]
                          clusterAffinity: {clusterNames: [%2$s]}
                          replicas: {mode: Divide, division: Even}
                        """
                                .formatted(release, members));
    }

    private void install(String values) {
        helm("upgrade", "--install", release, CHART, "--set=" + values, "--wait", "--timeout=2m");
    }

    private CommandResult status() {
        return federation.portolan("release", "status", release, "-n", release);
    }

    private void awaitInMembers(String in, String... objects) {
        for (String member : MEMBERS) {
            for (String object : objects) {
                eventually(() -> federation.member(member).in(in).get(object));
            }
        }
    }

    private void helm(String... arguments) {
        List<String> command =
                federation.inLabNetwork(
                        ExternalPrograms.require("helm").toString(),
                        "--kubeconfig=" + federation.controlKubeconfig(1),
                        "--namespace=" + release);
        command.addAll(List.of(arguments));
        CommandResult.run(command, "").success();
    }
}
