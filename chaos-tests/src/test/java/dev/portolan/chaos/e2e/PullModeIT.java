package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Tests pull mode: a member leaves the federation, then rejoins behind a firewall that blocks
 * connections to its API server.
 */
@EndToEnd
@Tag("long")
class PullModeIT {
    private final LabFederation federation;

    PullModeIT(LabFederation federation) {
        this.federation = federation;
    }

    @AfterEach
    void returnToPushMode() {
        federation.join("beta", "--mode=push", "--image=" + LabFederation.IMAGE).success();
        federation.awaitHealthy();
    }

    @Test
    void unjoinCleansUpAndInterruptedJoinCanBeResumed() throws IOException {
        LabKubectl beta = federation.member("beta");
        try (var web = WebExample.deploy(federation, "rejoin")) {
            web.awaitReplicasOn("alpha", "beta", "gamma");

            federation.asMemberAdmin("unjoin", "beta", "--destroy-copies").success();

            assertThat(beta.attempt("get", "clusterproperties", "-o", "name").out()).isEmpty();

            assertThat(
                            federation
                                    .member("alpha")
                                    .in("rejoin")
                                    .field("deployment/web", "{.status.readyReplicas}"))
                    .isEqualTo("3");
            assertThat(
                            beta.run(
                                    "get",
                                    "namespaces,clusterroles,clusterrolebindings,services,deployments",
                                    "-A",
                                    "-o",
                                    "name"))
                    .doesNotContain("portolan");
            assertThat(beta.in("rejoin").run("get", "deployments,services", "-o", "name"))
                    .isEmpty();
            assertThat(beta.in("kube-system").field("configmap/coredns", "{.data.Corefile}"))
                    .doesNotContain("clusterset");

            CommandResult interrupted = federation.join("beta", "--mode=pull", "--timeout=0");
            assertThat(interrupted.err())
                    .contains("the join is not complete", "run the same command again");
            assertThat(federation.join("beta").success())
                    .contains("registered in pull mode", "clusterset.local resolves");
        }
        behindFirewall(() -> {
            try (var web = WebExample.deploy(federation, "pulled")) {
                web.awaitResponsesFrom("alpha", "alpha", "beta", "gamma");
            }
        });
    }

    @Test
    void anAgentInPushModeReplacesATokenThatTheMemberRefuses() {
        federation
                .control()
                .in("portolan-system")
                .run("patch", "secret", "member-beta", "-p", "stringData: {token: expired}");

        eventually(() ->
                assertThat(federation.condition("beta", "Ready")).contains("CredentialsInvalid"));
        eventually(
                Duration.ofMinutes(2),
                () -> assertThat(federation.condition("beta", "Ready")).startsWith("True"));
        eventually(() ->
                assertThat(
                                Instant.parse(
                                        federation
                                                .control()
                                                .field(
                                                        "membercluster/beta",
                                                        "{.status.credentials[?(@.name=='token')].expires}")))
                        .isAfter(Instant.now().plus(Duration.ofDays(29))));
    }

    @Test
    void joinsFromPrintedManifestsAndFollowsTheLeader() throws IOException {
        unjoinKeepsTheClaimsOfAStatefulSet();
        LabKubectl beta = federation.member("beta");
        String forMember =
                federation
                        .join("beta", "--mode=pull", "--dry-run", "-o", "yaml", "--only=member")
                        .success();
        String forControl =
                federation
                        .join("beta", "--mode=pull", "--dry-run", "-o", "yaml", "--only=control")
                        .success();
        assertThat(beta.attempt("get", "namespace/portolan-system").err()).contains("NotFound");
        assertThat(forMember).contains("# clusterset.local:53 {");

        beta.apply(forMember);
        federation.control().apply(forControl);
        beta.apply(federation.portolan("join-token", "beta", "--ttl=1").success());
        eventually(() ->
                assertThat(beta.in("portolan-system").run("logs", "deployment/portolan-agent"))
                        .contains("the join token expired"));
        beta.apply(federation.portolan("join-token", "beta").success());

        behindFirewall(() -> {
            eventually(() ->
                    assertThat(federation.condition("beta", "AgentReady")).startsWith("True"));
            federation.lab("restart");
            federation.portolan("nodes", "transfer").success();
            try (var web = WebExample.deploy(federation, "new-leader")) {
                web.awaitResponsesFrom("alpha", "alpha", "beta", "gamma");
            }
        });
    }

    @Test
    void aRevokedAgentIsRefusedUntilItHasANewKey() throws IOException {
        federation.join("beta", "--mode=pull").success();
        LabKubectl beta = federation.member("beta");
        try (var web = WebExample.deploy(federation, "revoked-agent")) {
            web.awaitReplicasOn("alpha", "beta", "gamma");
            String pods = beta.in("revoked-agent").run("get", "pods", "-o", "name");
            federation.portolan("revoke", "agent", "beta").success();

            eventually(() ->
                    assertThat(federation.condition("beta", "Ready")).doesNotStartWith("True"));
            eventually(() ->
                    assertThat(beta.in("portolan-system").run("logs", "deployment/portolan-agent"))
                            .contains("or in pull mode `portolan join-token`"));
            assertThat(beta.in("revoked-agent").run("get", "pods", "-o", "name")).isEqualTo(pods);

            beta.apply(federation.portolan("join-token", "beta").success());
            federation.awaitHealthy();
        }
        try (var web = WebExample.deploy(federation, "new-key")) {
            web.awaitResponsesFrom("alpha", "alpha", "beta", "gamma");
        }
    }

    @Test
    void joinWithMissingImageReportsTheKubeletError() {
        assertThat(federation.join("beta", "--image=localhost/missing:1", "--timeout=20").err())
                .contains("the agent cannot start", "localhost/missing:1", "--image");
    }

    private void unjoinKeepsTheClaimsOfAStatefulSet() {
        LabKubectl beta = federation.member("beta").in("books");
        federation
                .control()
                .in("books")
                .apply(
                        """
                        apiVersion: v1
                        kind: Namespace
                        metadata: {name: books}
                        ---
                        apiVersion: portolan.dev/v1alpha1
                        kind: PlacementPolicy
                        metadata: {name: books}
                        spec: {resourceSelectors: [{apiVersion: apps/v1, kind: StatefulSet}], clusterAffinity: {clusterNames: [beta]}}
                        ---
                        apiVersion: apps/v1
                        kind: StatefulSet
                        metadata: {name: books}
                        spec:
                          serviceName: books
                          persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
                          selector: {matchLabels: {app: books}}
                          template:
                            metadata: {labels: {app: books}}
                            spec: {containers: [{name: main, image: "busybox:1", command: [sleep, "3600"]}]}
                          volumeClaimTemplates:
                          - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
                        """);
        eventually(() ->
                assertThat(beta.field("pvc/data-books-0", "{.metadata.ownerReferences}"))
                        .isNotEmpty());

        assertThat(federation.asMemberAdmin("unjoin", "beta").err())
                .contains("workloads remain on it");
        federation.asMemberAdmin("unjoin", "beta", "--force").success();

        assertThat(beta.field("statefulsets", "{.items[*]}")).isEmpty();
        assertThat(beta.field("pvc/data-books-0", "{.metadata.deletionTimestamp}")).isEmpty();
        List.of(federation.control(), beta)
                .forEach(cluster -> cluster.run("delete", "namespace", "books", "--wait=false"));
    }

    private interface Steps {
        void run() throws IOException;
    }

    private void behindFirewall(Steps steps) throws IOException {
        String rule = " INPUT -i eth0 -p tcp --dport 6443 -j DROP";
        federation.lab("exec", "beta", "sh", "-c", "iptables -I" + rule);
        try {
            steps.run();
        } finally {
            federation.lab("exec", "beta", "sh", "-c", "iptables -D" + rule);
        }
    }
}
