package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.MEMBERS;
import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tests drains, evictions and {@code kubectl debug} on a Deployment with one pod in each member.
 */
@EndToEnd
@Tag("long")
class DisruptionIT {
    /** A pod is ready once the test says so. */
    private static final String WEB =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              replicas: 3
              selector: {matchLabels: {app: guarded}}
              template:
                metadata: {labels: {app: guarded}}
                spec:
                  terminationGracePeriodSeconds: 0
                  containers:
                    - name: main
                      image: "busybox:1"
                      command: [sh, -c, "mkdir /www; httpd -f -p 8080 -h /www"]
                      readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 1, timeoutSeconds: 10}
            """;

    private final LabFederation federation;
    private TestNamespace namespace;
    private LabKubectl control;

    DisruptionIT(LabFederation federation) {
        this.federation = federation;
    }

    @BeforeAll
    void deploy() {
        namespace = TestNamespace.create(federation, "disruption");
        control = namespace.control();
        namespace.applyPolicy(
                "web",
                TestNamespace.EVENLY,
                "apps/v1 Deployment",
                "policy/v1 PodDisruptionBudget",
                "v1 Pod");
        control.apply(WEB);
    }

    @AfterAll
    void remove() {
        namespace.delete();
    }

    @Test
    void oneOfSeveralSimultaneousDrainsSucceeds() {
        setBudget("minAvailable: 2");
        Set<String> drained = ConcurrentHashMap.newKeySet();
        LabFederation.inEachMember(member -> {
            if (drain(member)) {
                drained.add(member);
            }
        });
        assertThat(drained).hasSize(1);
        awaitStatus("2 2 0");

        makeReady();
        assertThat(
                        drain(
                                MEMBERS.stream()
                                        .filter(member -> !drained.contains(member))
                                        .findFirst()
                                        .orElseThrow()))
                .isTrue();
    }

    @Test
    void anEvictionThroughTheControlClusterGetsTheFreeDisruption() {
        setBudget("maxUnavailable: 30%");
        evict("alpha").success();
        assertThat(evict("beta").err()).contains("TooManyRequests", "disruption budget");

        makeReady();
        evict("beta").success();
    }

    @Test
    void debugAddsAContainerOrStartsACopy() {
        setBudget("minAvailable: 50%");
        String pod = podIn("gamma");

        // The runtime detaches at the end of the input, so only the log has all the output.
        control.attemptWithInput(
                        "echo $((6 * 7))\n",
                        "debug",
                        pod,
                        "-ic",
                        "shell",
                        "--image=busybox:1",
                        "--",
                        "sh")
                .success();
        eventually(() -> assertThat(control.run("logs", pod, "-c", "shell")).contains("42"));
        control.attemptWithInput(
                        "hostname\n",
                        "debug",
                        pod,
                        "-ic",
                        "shell",
                        "--copy-to=twin",
                        "--image=busybox:1",
                        "--",
                        "sh")
                .success();
        eventually(() -> assertThat(control.run("logs", "twin", "-c", "shell")).contains("twin"));
        assertThat(
                        control.attempt(
                                        "debug",
                                        pod,
                                        "--copy-to=near",
                                        "--same-node",
                                        "--image=busybox:1")
                                .err())
                .contains("kubeconfig of member gamma");

        // The control cluster shows a hash of its own, which no ReplicaSet in a member selects.
        String hash =
                namespace
                        .member("gamma")
                        .field("replicasets", "{.items[0].metadata.labels.pod-template-hash}");
        control.run(
                "run",
                "adopted",
                "--labels=app=guarded,pod-template-hash=" + hash,
                "--image=busybox:1");
        eventually(() ->
                assertThat(control.run("describe", "pod", "adopted"))
                        .contains("would adopt and delete it"));
        control.run("delete", "pod", "twin", "adopted");
    }

    private void setBudget(String amount) {
        control.apply(
                """
                apiVersion: policy/v1
                kind: PodDisruptionBudget
                metadata: {name: web}
                spec: {selector: {matchLabels: {app: guarded}}, %s}
                """
                        .formatted(amount));
        makeReady();
    }

    private void makeReady() {
        MEMBERS.forEach(member ->
                eventually(
                        () -> namespace.member(member).exec("deployment/web", "touch /www/ready")));
        awaitStatus("3 2 1");
    }

    private void awaitStatus(String healthyDesiredAllowed) {
        eventually(() ->
                assertThat(
                                control.field(
                                        "pdb/web",
                                        "{.status.currentHealthy} {.status.desiredHealthy}"
                                                + " {.status.disruptionsAllowed}"))
                        .isEqualTo(healthyDesiredAllowed));
    }

    private boolean drain(String member) {
        LabKubectl kubectl = namespace.member(member);
        try {
            return kubectl.attempt(
                                    "drain",
                                    "-l",
                                    "kubernetes.io/os",
                                    "--pod-selector=app=guarded",
                                    "--timeout=20s")
                            .exitCode()
                    == 0;
        } finally {
            kubectl.run("uncordon", "-l", "kubernetes.io/os");
        }
    }

    private CommandResult evict(String member) {
        String pod = podIn(member);
        return control.attemptWithInput(
                "{\"metadata\": {\"name\": \"%s\"}}".formatted(pod),
                "create",
                "--raw",
                "/api/v1/namespaces/%s/pods/%s/eviction".formatted(namespace.name(), pod),
                "-f",
                "-");
    }

    private String podIn(String member) {
        return control.run(
                "get",
                "pods",
                "-l",
                "app=guarded,portolan.dev/cluster=" + member,
                "-o",
                "jsonpath={.items[-1].metadata.name}");
    }
}
