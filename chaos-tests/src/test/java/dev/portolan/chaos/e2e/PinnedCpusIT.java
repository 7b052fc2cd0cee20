package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.TimeUnit;

/**
 * Compares placement with a real kubelet that pins CPUs, on a node in QEMU with two NUMA nodes of
 * two CPUs. CPU 0 is reserved. The test plays the exporter, from the kubelet's own state.
 */
@EndToEnd
@Tag("long")
class PinnedCpusIT {
    private static final String CRD = "noderesourcetopologies.topology.node.k8s.io";

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;

    PinnedCpusIT(LabFederation federation) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "numa");
        control = namespace.control();
    }

    @AfterAll
    void cleanUp() {
        federation.lab("guest", "beta", "off");
        federation.member("beta").run("delete", "crd", CRD);
        namespace.delete();
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void aPodIsCountedOnlyWhereTheKubeletAdmitsIt() {
        LabKubectl beta = namespace.member("beta");
        beta.apply(ForeignCrds.read(CRD, "v1alpha2", "NodeResourceTopology", "Cluster"));
        federation.lab("guest", "beta", "numa");
        namespace.applyPolicy("all", "replicas: {mode: Divide}", "v1 Pod");

        // Three CPUs are free, so without the topology the pod is placed, and the kubelet rejects
        // it.
        control.apply(pod("blind", 3));
        eventually(() ->
                assertThat(beta.field("pod/blind", "{.status.reason}"))
                        .isEqualTo("TopologyAffinityError"));

        export(1, 2);
        control.apply(pod("three", 3));
        eventually(() ->
                assertThat(
                                federation
                                        .portolan("explain", "pod/three", "-n", namespace.name())
                                        .out()
                                        .replaceAll("\\s+", " "))
                        .contains("needs 3 exclusive CPUs", "have 2 and 1 free"));

        control.apply(pod("two", 2));
        eventually(() ->
                assertThat(beta.exec("two", "cat /sys/fs/cgroup/cpuset.cpus")).isEqualTo("2-3"));
        export(1, 0);
        control.apply(pod("one", 1));
        eventually(() ->
                assertThat(beta.exec("one", "cat /sys/fs/cgroup/cpuset.cpus")).isEqualTo("1"));
        export(0, 0);
        assertThat(
                        beta.run(
                                        "get",
                                        "pods",
                                        "--field-selector=status.phase=Running",
                                        "-o",
                                        "name")
                                .lines())
                .containsOnly("pod/one", "pod/two");
        assertThat(beta.attempt("get", "pod/three").err()).contains("NotFound");
    }

    /** Publishes the free CPUs of both NUMA nodes, once the kubelet's shared pool confirms them. */
    private void export(int first, int second) {
        eventually(() ->
                assertThat(
                                federation.lab(
                                        "exec",
                                        "beta/beta-2",
                                        "cat",
                                        "/var/lib/kubelet/cpu_manager_state"))
                        .contains(
                                "\"defaultCpuSet\":\"0"
                                        + (first == 0 ? "" : "-" + (first + second))
                                        + "\""));
        federation
                .member("beta")
                .apply(
                        """
                        apiVersion: topology.node.k8s.io/v1alpha2
                        kind: NodeResourceTopology
                        metadata: {name: beta-2}
                        attributes: [{name: topologyManagerPolicy, value: single-numa-node}, {name: topologyManagerScope, value: container}]
                        zones:
                          - {name: node-0, type: Node, resources: [{name: cpu, capacity: "2", allocatable: "1", available: "%d"}]}
                          - {name: node-1, type: Node, resources: [{name: cpu, capacity: "2", allocatable: "2", available: "%d"}]}
                        """
                                .formatted(first, second));
        eventually(() ->
                assertThat(control.field("membercluster/beta", "{.status..freeCpus}"))
                        .isEqualTo("[%d,%d]", first, second));
    }

    private static String pod(String name, int cpus) {
        return """
        apiVersion: v1
        kind: Pod
        metadata: {name: %s}
        spec:
          nodeSelector: {kubernetes.io/hostname: beta-2}
          terminationGracePeriodSeconds: 0
          containers: [{name: main, image: "busybox:1", command: [sleep, "9999"], resources: {limits: {cpu: %d, memory: 64Mi}}}]
        """
                .formatted(name, cpus);
    }
}
