package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Deletes workloads with {@code --cascade=orphan}, and applies them again with less room. */
@EndToEnd
@Tag("long")
class OrphanedPodsIT {
    private final LabFederation federation;

    OrphanedPodsIT(LabFederation federation) {
        this.federation = federation;
    }

    @Test
    void aQuotaLimitsTheNewWorkloadAndSaysSo() {
        TestNamespace namespace = TestNamespace.create(federation, "orphan-quota");
        try {
            namespace.applyPolicy(
                    "web",
                    TestNamespace.EVENLY + ", clusterAffinity: {clusterNames: [gamma]}",
                    "apps/v1 Deployment");
            runAndOrphan(namespace, "Deployment", 2);
            namespace
                    .control()
                    .apply(
                            "---\n"
                                    + "{apiVersion: portolan.dev/v1alpha1, kind: PlacementQuota,"
                                    + " metadata: {name: small}, spec: {hard: {pods: \"1\"}}}");
            apply(namespace, "Deployment", 2);

            awaitPods(namespace, 1);
            assertThat(namespace.control().field("placement/web-deployment", "{.status.reason}"))
                    .contains("admits only 1 replica");
        } finally {
            namespace.delete();
        }
    }

    @Test
    void fewerReplicasLeaveNoPodBehind() {
        TestNamespace namespace = TestNamespace.create(federation, "orphan-fewer");
        try {
            namespace.applyPolicy(
                    "web", TestNamespace.EVENLY, "apps/v1 Deployment", "apps/v1 StatefulSet");
            for (String kind : List.of("Deployment", "StatefulSet")) {
                runAndOrphan(namespace, kind, 4);
                apply(namespace, kind, 2);
                awaitPods(namespace, 2);

                namespace.control().run("delete", kind + "/web");
                awaitPods(namespace, 0);
            }
        } finally {
            namespace.delete();
        }
    }

    private static void runAndOrphan(TestNamespace namespace, String kind, int replicas) {
        apply(namespace, kind, replicas);
        namespace.control().run("rollout", "status", kind + "/web", "--timeout=2m");
        namespace.control().run("delete", kind + "/web", "--cascade=orphan");
        awaitPods(namespace, replicas);
    }

    private static void apply(TestNamespace namespace, String kind, int replicas) {
        namespace
                .control()
                .apply(
                        TestNamespace.withPods(
                                "---\n{apiVersion: apps/v1, kind: %s, metadata: {name: web}, spec: {replicas: %d, PODS(web)}}"
                                        .formatted(kind, replicas)));
    }

    private static void awaitPods(TestNamespace namespace, int count) {
        eventually(
                () -> assertThat(namespace.inMembers("get", "pods", "-o", "name")).hasSize(count));
    }
}
