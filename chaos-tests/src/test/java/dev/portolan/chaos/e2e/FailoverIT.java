package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Tests when replicas fail over and when they stay, with six replicas on three members and a policy
 * that fails over without delay. A member's {@code Ready} condition says whether the control
 * cluster can use its API server, and {@code Serving} whether its workloads are believed to be
 * running. Only {@code Serving=False} moves replicas.
 */
@EndToEnd
class FailoverIT {

    private static final String EVEN_PLACEMENT = "alpha beta gamma 2 2 2";
    private static final String DEPLOYMENT =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              replicas: 6
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  terminationGracePeriodSeconds: 0
                  containers:
                  - name: web
                    image: busybox:1
                    command: [sh, -c, "sleep 4; httpd -f -p 8080"]
                    readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1, failureThreshold: 10}
            """;

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;

    FailoverIT(LabFederation federation) {
        this.federation = federation;
        this.namespace = TestNamespace.create(federation, "failover");
        this.control = namespace.control();
    }

    @BeforeAll
    void deploy() {
        namespace.applyPolicy(
                "web", TestNamespace.withFailover(TestNamespace.EVENLY, 0), "apps/v1 Deployment");
        control.apply(DEPLOYMENT);
        awaitHealth();
    }

    @AfterEach
    void awaitHealth() {
        eventually(() -> {
            assertThat(control.field("memberclusters", "{.items[*].status.conditions[*].status}"))
                    .doesNotContain("False", "Unknown");
            assertThat(control.field("memberclusters", "{.items[*].status.unreachable[*]}"))
                    .isEmpty();
            assertThat(control.field("placement/web-deployment", "{.status.clusters[*].ready}"))
                    .isEqualTo("2 2 2");
        });
    }

    @AfterAll
    void delete() {
        namespace.delete();
    }

    @Test
    void keepsSixReplicasReadyWhileALostMemberReturns() {
        List<String> logs = logs();
        federation.lab("stop", "beta");
        Instant stopped = Instant.now();
        CompletableFuture<String> start;
        try {
            eventually(() ->
                    assertThat(readyPods("alpha", Instant.MIN) + readyPods("gamma", Instant.MIN))
                            .isEqualTo(6));
            assertThat(federation.condition("beta", "Serving")).startsWith("False MemberLost");
            CommandResult pods = control.attempt("get", "pods", "--request-timeout=20s");
            assertThat(pods.success()).contains("alpha", "gamma");
            assertThat(pods.err()).contains("member beta is not Ready");
        } finally {
            start = CompletableFuture.supplyAsync(() -> federation.lab("start", "beta"));
        }
        List<Long> totals = new ArrayList<>();
        eventually(() -> {
            long others = readyPods("alpha", Instant.MIN) + readyPods("gamma", Instant.MIN);
            totals.add(others < 6 ? others + readyPods("beta", stopped) : others);
            assertThat(others).isEqualTo(4);
        });
        start.join();

        assertThat(totals).allMatch(total -> total >= 6);
        List<String> lines = linesSince(logs);
        assertThat(lines).noneMatch(line -> line.startsWith("\tat ") || line.contains(" ERROR "));
        assertThat(lines)
                .filteredOn(line -> line.contains("member=beta") && !line.contains("object="))
                .filteredOn(line -> !line.contains("event=applies-summary"))
                .satisfiesExactly(
                        line -> assertThat(line).contains("event=member-not-ready"),
                        line -> assertThat(line).contains("event=member-ready"));
    }

    @Test
    @Tag("long")
    void movesNothingWhileOnlyTheApiServerIsUnreachable() {
        firewall("-I");
        try {
            awaitConditionWithoutFailover("alpha", "Serving", "True ReachedByPeers");
            assertThat(federation.condition("alpha", "Ready")).startsWith("False Unreachable");
        } finally {
            firewall("-D");
        }
    }

    @Test
    @Tag("long")
    void movesNothingWhenMostMembersAreLostAtOnce() {
        List<String> lost = List.of("beta", "gamma");
        lost.forEach(member -> federation.lab("cut", member));
        try {
            lost.forEach(member ->
                    awaitConditionWithoutFailover(
                            member, "Serving", "Unknown MostMembersLost most members"));
        } finally {
            lost.forEach(member -> federation.lab("heal", member));
        }
    }

    @Test
    @Tag("long")
    void movesNothingWhenTheAgentDiesOrIsUninstalled() {
        LabKubectl gamma = federation.member("gamma").in("portolan-system");
        gamma.run("scale", "deployment/portolan-agent", "--replicas=0");
        try {
            awaitConditionWithoutFailover("gamma", "AgentReady", "False HeartbeatLost");
            gamma.run("delete", "lease/portolan-agent");
            awaitConditionWithoutFailover("gamma", "AgentReady", "False NoAgent");
            assertThat(federation.condition("gamma", "Ready")).startsWith("True");
        } finally {
            gamma.run("scale", "deployment/portolan-agent", "--replicas=1");
        }
    }

    @Test
    @Tag("long")
    void movesNothingWhenTheCredentialsAreRefused() {
        LabKubectl system = federation.control().in("portolan-system");
        String secret =
                "secret/" + control.field("membercluster/alpha", "{.spec.credentialsRef.name}");
        String token = system.field(secret, "{.data.token}");
        system.run(
                "patch", secret, "--type=merge", "-p", "{\"data\":{\"token\":\"ZXhwaXJlZA==\"}}");
        try {
            awaitConditionWithoutFailover("alpha", "Serving", "True ApiServerAlive");
            assertThat(federation.condition("alpha", "Ready"))
                    .startsWith("False CredentialsInvalid Unauthorized (HTTP 401); run");
        } finally {
            system.run(
                    "patch",
                    secret,
                    "--type=merge",
                    "-p",
                    "{\"data\":{\"token\":\"" + token + "\"}}");
        }
    }

    private void awaitConditionWithoutFailover(String member, String type, String expected) {
        eventually(() -> assertThat(federation.condition(member, type)).startsWith(expected));
        await().during(Duration.ofSeconds(3))
                .atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() ->
                        assertThat(
                                        control.field(
                                                "placement/web-deployment",
                                                "{.spec.clusters[*].cluster}"
                                                        + " {.spec.clusters[*].replicas}"))
                                .isEqualTo(EVEN_PLACEMENT));
    }

    private void firewall(String action) {
        federation.lab(
                "exec",
                "alpha",
                "sh",
                "-c",
                "iptables " + action + " INPUT -i eth0 -p tcp --dport 6443 -j DROP");
    }

    /**
     * Counts pods that became ready after a time, because a restarted member reports old status.
     */
    private long readyPods(String member, Instant after) {
        return namespace.member(member).get("pods").items("items").stream()
                .filter(pod -> !pod.path("metadata").has("deletionTimestamp"))
                .flatMap(pod -> pod.at("/status/conditions").valueStream())
                .filter(condition ->
                        condition.path("type").asText().equals("Ready")
                                && condition.path("status").asText().equals("True"))
                .filter(condition ->
                        Instant.parse(condition.path("lastTransitionTime").asText()).isAfter(after))
                .count();
    }

    private List<String> logs() {
        return IntStream.rangeClosed(1, federation.controlNodes())
                .mapToObj(federation::controlLog)
                .toList();
    }

    private List<String> linesSince(List<String> logs) {
        return IntStream.range(0, logs.size())
                .mapToObj(i -> federation.controlLog(i + 1).substring(logs.get(i).length()))
                .flatMap(String::lines)
                .toList();
    }
}
