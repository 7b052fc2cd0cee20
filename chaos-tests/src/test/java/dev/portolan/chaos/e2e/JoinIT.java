package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;

/**
 * Tests the validation, credential handling and diagnostics of {@code join}, {@code unjoin} and
 * {@code doctor}.
 */
@EndToEnd
class JoinIT {
    private final LabFederation federation;

    JoinIT(LabFederation federation) {
        this.federation = federation;
    }

    @Test
    void refusesOneClusterUnderTwoNames() {
        CommandResult join =
                federation.portolan(
                        "join",
                        "twin",
                        "--member-kubeconfig=" + federation.memberKubeconfig("alpha"));
        assertThat(join.exitCode()).isOne();
        assertThat(join.err()).hasLineCount(1).contains("already the member alpha");

        LabKubectl control = federation.control();
        control.apply(
                "---\n{apiVersion: portolan.dev/v1alpha1, kind: MemberCluster, metadata: {name: twin}, spec: %s}"
                        .formatted(control.field("membercluster/alpha", "{.spec}")));
        try {
            eventually(() ->
                    assertThat(federation.condition("twin", "Ready"))
                            .startsWith(
                                    "False DuplicateCluster this cluster is already the member"
                                            + " alpha"));
            assertThat(control.field("membercluster/twin", "{.status.nodeShapes}")).isEmpty();
        } finally {
            federation.portolan("unjoin", "twin").success();
        }
        assertThat(federation.condition("alpha", "Ready")).startsWith("True");
    }

    @Test
    void grantsNoAccessBeyondTheStatedRules() {
        LabKubectl alpha = federation.member("alpha").in("portolan-system");
        String account = "--as=system:serviceaccount:portolan-system:";

        assertThat(alpha.run("auth", "can-i", "patch", "deployments", account + "portolan"))
                .isEqualTo("yes");
        assertThat(
                        alpha.attempt(
                                        "auth",
                                        "can-i",
                                        "create",
                                        "rolebindings",
                                        account + "portolan")
                                .out())
                .startsWith("no");
        assertThat(
                        alpha.attempt(
                                        "auth",
                                        "can-i",
                                        "list",
                                        "secrets",
                                        account + "portolan-agent")
                                .out())
                .startsWith("no");
    }

    @Test
    void theAgentsCountThePodsAndRestoreADeletedSummary() {
        LabKubectl alpha = federation.member("alpha").in("portolan-system");

        alpha.run("delete", "configmaps", "--selector=portolan.dev/summary");

        eventually(() ->
                assertThat(alpha.run("get", "configmaps", "-o", "name"))
                        .contains("/portolan-summary-"));
        LabFederation.inEachMember(member ->
                eventually(() ->
                        assertThat(federation.condition(member, "SummaryAccepted"))
                                .startsWith("True")));
    }

    @Test
    void doctorFindsNothingInAHealthyFederation() {
        federation.awaitHealthy();

        eventually(() ->
                assertThat(federation.portolan("doctor").success())
                        .contains("RBAC", "CRDs", "clock", "DNS", "reachability")
                        .doesNotContain("fix:"));
    }

    @Test
    @Tag("long")
    void aSecondJoinCorrectsAMistypedImageAlsoForTheGate() {
        String image =
                federation
                        .member("beta")
                        .in("portolan-system")
                        .field("deployment/portolan-agent", "{..containers[0].image}");
        try {
            CommandResult mistyped =
                    federation.join("beta", "--volumes", "--image=localhost/typo:1", "--timeout=5");
            assertThat(mistyped.exitCode()).as("the code of a timeout").isEqualTo(5);
            assertThat(gateImageOf("beta")).isEqualTo("localhost/typo:1");

            federation.join("beta", "--image=" + image).success();

            assertThat(gateImageOf("beta")).isEqualTo(image);
        } finally {
            federation.join("beta", "--image=" + image, "--volumes=false").success();
        }
    }

    private String gateImageOf(String member) {
        return federation.control().field("membercluster/" + member, "{.spec.volumeGateImage}");
    }

    @Test
    @Tag("long")
    void doctorFindsDamageAndAJoinRepairsIt() {
        LabKubectl beta = federation.member("beta").in("kube-system");
        int budgets =
                Iterables.indexOf(
                        beta.get("clusterrole/portolan:member").items("rules"),
                        rule -> rule.toString().contains("poddisruptionbudgets"));
        beta.run(
                "patch",
                "clusterrole/portolan:member",
                "--type=json",
                "-p",
                "[{op: remove, path: /rules/" + budgets + "}]");
        beta.run("delete", "crd/serviceimports.multicluster.x-k8s.io");
        beta.apply(
                beta.get("configmap/coredns").toJson().replace("clusterset.local", "other.local"));
        beta.run("rollout", "restart", "deployment/coredns");
        try {
            eventually(() -> {
                CommandResult doctor = federation.asMemberAdmin("doctor", "beta");
                assertThat(doctor.exitCode()).isOne();
                assertThat(doctor.out())
                        .contains(
                                "may not get poddisruptionbudgets",
                                "does not serve ServiceImport",
                                "fix: run `portolan join beta")
                        .containsPattern("FAILED +DNS");
            });
        } finally {
            federation.join("beta").success();
        }
        federation.asMemberAdmin("doctor", "beta").success();
    }

    @Test
    @Tag("long")
    void theLeaderRenewsATokenThatIsDue() {
        LabKubectl system = federation.control().in("portolan-system");
        String before = system.field("secret/member-alpha", "{.data.token}");
        String past = Base64.getEncoder().encodeToString(Instant.EPOCH.toString().getBytes(UTF_8));

        system.run(
                "patch",
                "secret/member-alpha",
                "--type=merge",
                "-p",
                "data: {renew-after: " + past + "}");

        eventually(() ->
                assertThat(system.field("secret/member-alpha", "{.data.token}"))
                        .isNotEqualTo(before));
        assertThat(federation.portolan("doctor", "alpha").success()).containsPattern("OK +RBAC");
    }

    @Test
    @Tag("long")
    void runsAnExecPluginOnlyInTheCommandLineAndReportsWrongCredentials(@TempDir Path directory)
            throws IOException {
        Path plugin =
                Files.writeString(
                        directory.resolve("plugin"),
                        """
                        touch "$0.ran"
                        echo '{"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential", "status": {"token": "wrong"}}'
                        """);
        Document config =
                Document.parse(
                                federation
                                        .member("alpha")
                                        .run("config", "view", "--raw", "-o", "json"))
                        .edit(root ->
                                root.withObject("/users/0")
                                        .putObject("user")
                                        .putObject("exec")
                                        .put("apiVersion", "client.authentication.k8s.io/v1")
                                        .put("command", "/bin/sh")
                                        .putArray("args")
                                        .add(plugin.toString()));

        CommandResult join =
                federation.portolan(
                        "join",
                        "alpha",
                        "--member-kubeconfig="
                                + Files.writeString(directory.resolve("config"), config.toJson()));

        assertThat(directory.resolve("plugin.ran")).exists();
        assertThat(join.exitCode()).isOne();
        assertThat(join.err()).hasLineCount(1).contains("Unauthorized", "--member-kubeconfig");
    }

    @Test
    @Tag("long")
    void unjoinsAMemberThatIsDownAndOrphansItsWorkloadsLater() throws IOException {
        LabKubectl beta = federation.member("beta").in("orphans");
        assertThat(
                        federation
                                .portolan(
                                        "unjoin",
                                        "beta",
                                        "--member-kubeconfig="
                                                + federation.memberKubeconfig("alpha"))
                                .err())
                .contains("is not the member beta");
        try (var web = WebExample.deploy(federation, "orphans")) {
            web.awaitReplicasOn("alpha", "beta", "gamma");
            String pods = beta.field("pods", "{.items[*].metadata.uid}");
            federation.lab("cut", "beta");
            try {
                eventually(() ->
                        assertThat(federation.condition("beta", "Ready")).startsWith("False"));
                assertThat(federation.asMemberAdmin("unjoin", "beta").success())
                        .contains("beta has left the federation", "To finish");
                web.awaitReplicasOn("alpha", "gamma");
            } finally {
                federation.lab("heal", "beta");
            }

            federation.asMemberAdmin("unjoin", "beta", "--orphan").success();

            assertThat(beta.field("pods", "{.items[*].metadata.uid}")).isEqualTo(pods);
            assertThat(beta.get("deployment/web").labels())
                    .doesNotContainKey("portolan.dev/federation");
            assertThat(beta.field("services", "{.items[*].metadata.name}")).isEqualTo("web");
        } finally {
            beta.run("delete", "namespace", "orphans", "--wait=false");
            federation.join("beta").success();
            federation.awaitHealthy();
        }
    }
}
