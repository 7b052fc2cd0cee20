package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Tests everyday kubectl on members' pods through a follower, with alpha in push mode and beta in
 * pull mode.
 */
@EndToEnd
@Tag("long")
class FederatedViewIT {
    private static final List<String> PODS = List.of("web-0.alpha", "web-0.beta");
    private static final String WEB =
            """
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: web}
            spec:
              serviceName: web
              replicas: 1
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  terminationGracePeriodSeconds: 0
                  containers:
                    - name: main
                      image: "busybox:1"
                      command: [sh, -c, "mkdir /www; httpd -p 8080 -h /www; while true; do echo tick; sleep 1; done"]
            """;

    private final LabFederation federation;
    private TestNamespace namespace;
    private int followerNumber;
    private LabKubectl follower;

    FederatedViewIT(LabFederation federation) {
        this.federation = federation;
    }

    @BeforeAll
    void deploy() {
        federation.join("beta", "--mode=pull").success();
        namespace = TestNamespace.create(federation, "view");
        namespace.applyPolicy(
                "web",
                "replicas: {mode: Duplicate}, clusterAffinity: {clusterNames: [alpha, beta]}",
                "apps/v1 StatefulSet",
                "apps/v1 Deployment",
                "v1 Service");
        namespace.control().apply(WEB);
        String leader =
                federation
                        .control()
                        .in("portolan-system")
                        .field("lease/portolan-tunnels", "{.spec.holderIdentity}");
        followerNumber = leader.contains(".1:") ? federation.controlNodes() : 1;
        follower = federation.control(followerNumber).in(namespace.name());
        eventually(() ->
                PODS.forEach(pod ->
                        follower.run(
                                "wait", "--for=condition=Ready", "pod/" + pod, "--timeout=30s")));
    }

    @AfterAll
    void restore() {
        namespace.delete();
        federation.join("beta", "--mode=push").success();
        federation.awaitHealthy();
    }

    @Test
    void showsPodsNodesAndUsageOfAllMembers() {
        assertThat(follower.run("get", "pods", "-l", "app=web"))
                .containsPattern("AGE +CLUSTER")
                .containsPattern("web-0.alpha .*Running.* alpha")
                .containsPattern("web-0.beta .*Running.* beta");
        assertThat(follower.run("get", "nodes", "-o", "name"))
                .contains(".alpha", ".beta", ".gamma");
        assertThat(follower.run("get", "endpointslices", "-A")).contains("kubernetes.beta");
        assertThat(follower.run("describe", "pod", "web-0.beta")).contains("Started");
        assertThat(follower.attempt("logs", "web-0").err())
                .contains("several members", "web-0.alpha, web-0.beta");
        eventually(() ->
                assertThat(follower.run("top", "pods"))
                        .containsPattern("web-0.alpha +\\d+m +\\d+Mi")
                        .contains("web-0.beta"));
        assertThat(follower.run("top", "nodes")).containsPattern("\\.beta +\\d+m");
    }

    @Test
    void theLogOfADuplicatedPodComesFromOneCopy() {
        TestNamespace own = TestNamespace.create(federation, "view-pod");
        try {
            own.applyPolicy("pods", "replicas: {mode: Duplicate}", "v1 Pod");
            LabKubectl control = own.control();
            control.run("run", "t", "--image=busybox:1", "--restart=Never", "--", "echo", "hi");
            control.run(
                    "wait", "--for=jsonpath={.status.phase}=Succeeded", "pod/t", "--timeout=2m");

            eventually(() -> {
                var logs = control.attempt("logs", "t");
                assertThat(logs.out()).contains("hi");
                assertThat(logs.err()).contains("this is the log of t.alpha");
            });
        } finally {
            own.delete();
        }
    }

    @ParameterizedTest
    @CsvSource({"web-0.alpha, true", "web-0.alpha, false", "web-0.beta, true", "web-0.beta, false"})
    void streamsReachThePod(String pod, boolean webSockets, @TempDir Path directory)
            throws Exception {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "KUBECTL_REMOTE_COMMAND_WEBSOCKETS=" + webSockets,
                                "KUBECTL_PORT_FORWARD_WEBSOCKETS=" + webSockets));
        command.addAll(follower.prefix());
        var kubectl = new LabKubectl(command);
        byte[] content = new byte[3 << 20];
        new Random(1).nextBytes(content);
        Path sent = Files.write(directory.resolve("sent"), content);
        Path received = directory.resolve("received");

        String remote = pod + ":/www/data-" + webSockets;
        kubectl.run("cp", sent.toString(), remote);
        kubectl.run("cp", remote, received.toString());
        assertThat(received).hasSameBinaryContentAs(sent);
        assertThat(
                        kubectl.attempt(
                                        "exec",
                                        pod,
                                        "--",
                                        "sh",
                                        "-c",
                                        "echo " + pod + " >/www/name; exit 7")
                                .exitCode())
                .isEqualTo(7);
        String member = pod.substring(pod.indexOf('.') + 1);
        assertThat(namespace.member(member).exec("web-0", "cat /www/name")).isEqualTo(pod);

        kubectl.whileRunning(
                directory, List.of("logs", "-f", "--tail=0", pod), "tick\ntick\n", _ -> {});
        kubectl.whileRunning(directory, List.of("attach", pod), "tick\n", _ -> {});
        kubectl.whileRunning(
                directory,
                List.of("port-forward", pod, ":8080"),
                " -> 8080",
                output -> {
                    String address =
                            output.substring(output.indexOf("127.0.0.1:"), output.indexOf(" -> "));
                    assertThat(
                                    CommandResult.run(
                                                    federation.inLabNetwork(
                                                            "curl",
                                                            "-sS",
                                                            "--noproxy",
                                                            "*",
                                                            "http://" + address + "/name"),
                                                    "")
                                            .success())
                            .isEqualTo(pod);
                });
    }

    @Test
    void aTenantReachesOnlyManagedPodsInMembersThatItMayUse() {
        namespace
                .member("alpha")
                .run(
                        "run",
                        "private",
                        "--image=busybox:1",
                        "--labels=app=private",
                        "--",
                        "sleep",
                        "600");
        follower.run("create", "rolebinding", "ann", "--clusterrole=edit", "--user=ann");
        follower.run(
                "create",
                "role",
                "alpha",
                "--verb=get",
                "--resource=memberclusters",
                "--resource-name=alpha");
        follower.run(
                "patch",
                "role",
                "alpha",
                "--type=json",
                "-p",
                "[{\"op\": \"replace\", \"path\": \"/rules/0/verbs\", \"value\": [\"place\"]}]");
        follower.run("create", "rolebinding", "alpha", "--role=alpha", "--user=ann");
        LabKubectl ann = follower.as("ann");
        eventually(() -> assertThat(follower.run("get", "pods")).contains("private.alpha"));

        assertThat(ann.run("get", "pods")).contains(PODS).doesNotContain("private");
        assertThat(ann.attempt("exec", "private.alpha", "--", "true").err()).contains("not found");
        assertThat(ann.exec("web-0.alpha", "echo inside")).isEqualTo("inside");
        assertThat(ann.attempt("exec", "web-0.beta", "--", "true").err())
                .contains("lacks the verb \"place\"");
    }

    @Test
    void describeAndDryRunShowWhatMembersObjectTo() {
        follower.run("create", "deployment", "typo", "--image=localhost/missing:1");
        eventually(() ->
                assertThat(follower.run("describe", "deployment", "typo"))
                        .containsPattern("Member beta, Pod typo-\\S+: Failed to pull image"));
        assertThat(follower.run("get", "events")).doesNotContain("Failed to pull");

        CommandResult service =
                follower.attempt(
                        "create", "service", "nodeport", "web", "--tcp=80", "--dry-run=server");
        assertThat(service.success()).contains("created");
        assertThat(service.err()).as("generated addresses are not sent").doesNotContain("refuse");

        namespace.member("beta").run("create", "quota", "none", "--hard=count/deployments.apps=1");
        eventually(() ->
                assertThat(
                                follower.attempt(
                                                "create",
                                                "deployment",
                                                "more",
                                                "--image=busybox:1",
                                                "--dry-run=server")
                                        .err())
                        .contains("Warning: member beta would refuse it", "exceeded quota")
                        .doesNotContain("member alpha"));
    }
}
