package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.MEMBERS;
import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tests the example of a custom workload, and a bare Pod, in real members. The test plays the
 * operator.
 */
@EndToEnd
@Tag("long")
class CustomWorkloadsIT {
    private static final String KIND = "proxies.example.com";
    private static final Pattern GRANT = Pattern.compile("echo '(.*)' \\| kubectl apply -f -");

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;

    CustomWorkloadsIT(LabFederation federation) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "custom");
        control = namespace.control();
    }

    @AfterAll
    void deleteNamespaceAndKind() {
        namespace.delete();
        control.run("delete", "crd/" + KIND, "resourceinterpreter/" + KIND, "--ignore-not-found");
        namespace.inMembers(
                "delete", "crd/" + KIND, "clusterrole/portolan:" + KIND, "--ignore-not-found");
    }

    @Test
    void aCustomWorkloadBringsItsDefinitionIsDividedAndLeavesADrainedMember() throws IOException {
        String example =
                Files.readString(
                        LabFederation.ROOT.resolve("deploy/examples/custom-workload.yaml"));
        eventually(() ->
                control.apply(example)); // The object is accepted once its kind is established.
        eventually(() -> assertThat(grants()).isNotEmpty());
        String role = grants().getFirst();
        LabFederation.inEachMember(member -> federation.member(member).apply(role));

        eventually(() -> assertThat(shares()).containsExactly("2", "2", "2"));
        assertThat(namespace.inMembers("get", "configmap/routes", "-o=name")).hasSize(3);
        eventually(() -> {
            LabFederation.inEachMember(this::deploy);
            MEMBERS.forEach(this::reportStatus);
            assertThat(control.field("proxy/edge", "{.status.size} {.status.serving}"))
                    .isEqualTo("6 6");
            // The operator's pods belong to the Placement, so they are not foreign load as well.
            assertThat(control.field("placement/edge-proxy", "{.status.clusters[*].observed.cpu}"))
                    .isEqualTo("20m 20m 20m");
        });
        control.run("wait", "proxy/edge", "--for=condition=Ready", "--timeout=1m");

        try {
            federation.portolan("drain", "alpha", "--timeout=1");
            eventually(() -> assertThat(shares()).containsExactly("2", "3", "3"));
            eventually(() -> {
                List.of("beta", "gamma").forEach(this::deploy);
                List.of("beta", "gamma").forEach(this::reportStatus);
                assertThat(shares()).containsExactly("3", "3");
                assertThat(control.field("proxy/edge", "{.status.serving}")).isEqualTo("6");
            });
            assertThat(namespace.inMembers("get", "crd/" + KIND, "-o=name")).hasSize(3);
        } finally {
            federation.portolan("drain", "--undo", "alpha").success();
        }
    }

    @Test
    void aBarePodTakesALabelAndFinishesOnce() {
        namespace.applyPolicy("pods", TestNamespace.ALPHA_THEN_BETA, "v1 Pod");
        control.run(
                "run",
                "probe",
                "--image=busybox:1",
                "--restart=Never",
                "--",
                "sh",
                "-c",
                "until test -e /tmp/done; do sleep 1; done");
        control.run("wait", "pod/probe", "--for=condition=Ready", "--timeout=2m");
        LabKubectl alpha = namespace.member("alpha");
        String uid = alpha.field("pod/probe", "{.metadata.uid}");

        control.run("label", "pod/probe", "colour=blue");
        eventually(() ->
                assertThat(alpha.field("pod/probe", "{.metadata.labels.colour}"))
                        .isEqualTo("blue"));
        alpha.attempt("exec", "probe", "--", "touch", "/tmp/done");
        control.run(
                "wait", "pod/probe", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=2m");
        eventually(() ->
                assertThat(control.run("get", "placement/probe-pod", "--ignore-not-found"))
                        .isEmpty());
        assertThat(alpha.field("pod/probe", "{.metadata.uid}")).isEqualTo(uid);
        assertThat(namespace.events("probe", "NotApplied")).isEmpty();

        control.run("delete", "pod/probe");
        eventually(() -> assertThat(alpha.run("get", "pod/probe", "--ignore-not-found")).isEmpty());
    }

    /** Returns the ClusterRoles that the object's events ask for. */
    private List<String> grants() {
        return namespace.events("edge", "NotApplied").stream()
                .map(GRANT::matcher)
                .filter(Matcher::find)
                .map(found -> found.group(1))
                .toList();
    }

    private List<String> shares() {
        return namespace.inMembers(
                "get", "proxy/edge", "--ignore-not-found", "-o=jsonpath={.spec.size}");
    }

    private void deploy(String member) {
        Document proxy = namespace.member(member).get("proxy/edge");
        namespace
                .member(member)
                .apply(
                        """
                        apiVersion: apps/v1
                        kind: Deployment
                        metadata:
                          name: edge
                          ownerReferences: [{apiVersion: example.com/v1, kind: Proxy, name: edge, uid: %s, controller: true}]
                        spec:
                          replicas: %s
                          selector: {matchLabels: {app: edge}}
                          template:
                            metadata: {labels: {app: edge}}
                            spec:
                              terminationGracePeriodSeconds: 0
                              containers:
                              - {name: main, image: "busybox:1", command: [sleep, "9999"], resources: {requests: {cpu: %s}}}
                        """
                                .formatted(
                                        proxy.uid(),
                                        proxy.text("spec", "size"),
                                        proxy.text("spec", "cpu")));
    }

    private void reportStatus(String member) {
        Document deployment = namespace.member(member).get("deployment/edge");
        int size = deployment.at("spec", "replicas").asInt();
        int ready = deployment.at("status", "readyReplicas").asInt();
        namespace
                .member(member)
                .run(
                        "patch",
                        "proxy/edge",
                        "--subresource=status",
                        "--type=merge",
                        "-p",
                        """
                        {"status": {"size": %d, "serving": %d, "conditions": [{"type": "Ready", "status": "%s"}]}}
                        """
                                .formatted(size, ready, ready == size ? "True" : "False"));
    }
}
