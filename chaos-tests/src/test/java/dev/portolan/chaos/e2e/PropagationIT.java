package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Tests that manifests reach real member clusters unchanged, and that their status is reported
 * back.
 */
@EndToEnd
class PropagationIT {
    private final TestNamespace namespace;
    private final LabKubectl control;
    private final LabKubectl alpha;

    PropagationIT(LabFederation federation) {
        namespace = TestNamespace.create(federation, "propagation");
        control = namespace.control();
        alpha = namespace.member("alpha");
    }

    @AfterAll
    void deleteNamespace() {
        namespace.delete();
    }

    @BeforeAll
    void applyEverything() throws IOException {
        control.run(
                "label",
                "namespace",
                namespace.name(),
                "pod-security.kubernetes.io/enforce=baseline");
        namespace.applyPolicy(
                "alpha",
                "clusterAffinity: {clusterNames: [alpha]}",
                "v1 ConfigMap",
                "v1 PersistentVolumeClaim",
                "apps/v1 Deployment",
                "networking.k8s.io/v1 Ingress");
        namespace.applyPolicy(
                "divided",
                "replicas: {mode: Divide, division: Even}",
                "apps/v1 StatefulSet",
                "apps/v1 DaemonSet");
        control.apply(
                TestNamespace.withPods(
                        Files.readString(Path.of("src/test/resources/e2e/propagation.yaml"))));
        eventually(() ->
                alpha.run(
                        "get",
                        "configmap/text",
                        "pvc/books",
                        "service/front",
                        "ingress/front",
                        "deployment/scaled"));
    }

    @Test
    void authoredValuesArriveUnchanged() {
        assertThat(alpha.get("configmap/text").text("data", "value"))
                .startsWith("ready 🚀")
                .isEqualTo(control.get("configmap/text").text("data", "value"));
        assertThat(alpha.field("pvc/books", "{.spec.volumeName}")).isEqualTo("books");
        assertThat(alpha.field("service/front", "{.spec.ports[0].nodePort}")).isEqualTo("30081");
    }

    @Test
    void referencedSecretsArePropagated() {
        eventually(() ->
                assertThat(
                                alpha.field(
                                        "secrets",
                                        "{.items[?(@.type!='kubernetes.io/service-account-token')].metadata.name}"))
                        .isEqualTo("certificate csi registry"));
    }

    @Test
    void namespaceLabelsArriveFirst() {
        Document copy = alpha.get("namespace/" + namespace.name());
        assertThat(copy.labels()).containsEntry("pod-security.kubernetes.io/enforce", "baseline");
        assertThat(copy.at("metadata", "resourceVersion").asLong())
                .isLessThan(alpha.get("configmap/text").at("metadata", "resourceVersion").asLong());
    }

    @Test
    void aDividedDaemonSetRollsOutInEveryMember() {
        control.run("rollout", "status", "daemonset/node", "--timeout=2m");
        assertThat(
                        namespace.inMembers(
                                "get", "daemonset/node", "-o=jsonpath={.status.numberReady}"))
                .hasSize(3)
                .doesNotContain("0");
    }

    @Test
    void aStatefulSetRolloutEndsWhenAllPodsAreReplaced() {
        assumeTrue(alpha.minorVersion() >= 27, "a divided StatefulSet needs Kubernetes 1.27");
        control.run("rollout", "status", "statefulset/db", "--timeout=2m");
        control.run("set", "env", "statefulset/db", "VERSION=2");
        control.run("rollout", "status", "statefulset/db", "--timeout=2m");
        assertThat(
                        namespace.inMembers(
                                "get",
                                "pods",
                                "-l=app=db",
                                "-o=jsonpath={.items[*].spec.containers[0].env[0].value}"
                                        + " {.items[*].status.phase}"))
                .containsExactly("2 Running", "2 Running");
    }

    @Test
    void claimsShowTheirPhase() {
        control.run("wait", "pvc/scratch", "--for=jsonpath={.status.phase}=Bound", "--timeout=2m");
        assertThat(control.field("pvc/books", "{.status.phase}")).isEqualTo("Pending");
    }

    /** The lab has no load balancer, so the test writes the address as its controller would. */
    @Test
    void loadBalancerAddressesAreReportedBack() {
        for (String object : List.of("service/front", "ingress/front")) {
            alpha.run(
                    "patch",
                    object,
                    "--subresource=status",
                    "--type=merge",
                    "-p=status: {loadBalancer: {ingress: [{ip: 192.0.2.7}]}}");
            control.run(
                    "wait",
                    object,
                    "--for=jsonpath={.status.loadBalancer.ingress[0].ip}=192.0.2.7");
        }
    }

    @Test
    void anAutoscalerInTheMemberOwnsTheReplicas() {
        alpha.apply(
                """
                apiVersion: autoscaling/v1
                kind: HorizontalPodAutoscaler
                metadata: {name: scaled}
                spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: scaled}, minReplicas: 3, maxReplicas: 4}
                """);
        control.run(
                "wait",
                "deployment/scaled",
                "--for=jsonpath={.status.readyReplicas}=3",
                "--timeout=2m");
        control.run("label", "deployment/scaled", "changed=yes");
        alpha.run("wait", "deployment/scaled", "--for=jsonpath={.metadata.labels.changed}=yes");

        assertThat(alpha.field("deployment/scaled", "{.spec.replicas}")).isEqualTo("3");
        assertThat(alpha.run("get", "events")).doesNotContain("Scaled down");
        eventually(() ->
                assertThat(
                                Placement.read(control.get("placement/scaled-deployment"))
                                        .status()
                                        .clusters()
                                        .getFirst()
                                        .observed()
                                        .pods())
                        .isEqualTo(3));
        assertThat(namespace.events("scaled", "ScaledByMember")).hasSize(1);

        alpha.run("delete", "hpa/scaled");
        alpha.run("wait", "deployment/scaled", "--for=jsonpath={.spec.replicas}=2");
    }
}
