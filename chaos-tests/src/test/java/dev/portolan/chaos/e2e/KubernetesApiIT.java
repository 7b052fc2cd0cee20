package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;

/**
 * Tests the features of the Kubernetes API whose outcome depends on real members or on several
 * control nodes.
 */
@EndToEnd
@Tag("long")
class KubernetesApiIT {
    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;
    private final LabKubectl alpha;

    KubernetesApiIT(LabFederation federation) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "api");
        control = namespace.control();
        alpha = namespace.member("alpha");
        namespace.applyPolicy("all", TestNamespace.ALPHA_THEN_BETA, "apps/v1 Deployment");
    }

    @AfterAll
    void deleteNamespace() {
        namespace.delete();
    }

    @Test
    void aRollbackReachesTheMemberAndRepeatedEntriesDoNotStopIt() {
        String fields =
                "env: [{name: V, value: zero}, {name: V, value: one}], ports: [{containerPort: 80},"
                        + " {containerPort: 80}], ";
        control.apply(deployment("web", "").replace("name: main, ", "name: main, " + fields));
        eventually(() -> assertThat(control.exec("deployment/web", "echo $V")).isEqualTo("one"));

        control.run("set", "image", "deployment/web", "main=missing:1");
        eventually(() ->
                assertThat(alpha.field("deployment/web", "{..image}")).isEqualTo("missing:1"));
        control.run("rollout", "undo", "deployment/web");

        control.run("rollout", "status", "deployment/web", "--timeout=2m");
        assertThat(alpha.field("deployment/web", "{..image}")).isEqualTo("busybox:1");
    }

    @Test
    void deletingAnOwnerRemovesTheCopiesOfItsDependents() {
        control.run("create", "configmap", "owner");
        String uid = control.field("configmap/owner", "{.metadata.uid}");
        control.apply(
                deployment(
                        "owned",
                        ", ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: owner, uid: %s}]"
                                .formatted(uid)));
        eventually(() -> alpha.get("deployment/owned"));

        control.run("delete", "configmap/owner", "--cascade=foreground");

        eventually(() ->
                assertThat(alpha.run("get", "deployment/owned", "--ignore-not-found")).isEmpty());
    }

    @Test
    void aPersistentVolumeReachesItsMemberAndReportsItsPhase() {
        String name = namespace.name();
        control.apply(
                """
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: %1$s}
                spec: {capacity: {storage: 1Mi}, accessModes: [ReadWriteOnce], storageClassName: %1$s, hostPath: {path: /tmp/%1$s}}
                ---
                apiVersion: portolan.dev/v1alpha1
                kind: ClusterPlacementPolicy
                metadata: {name: %1$s}
                spec:
                  resourceSelectors: [{apiVersion: v1, kind: PersistentVolume, name: %1$s}]
                  clusterAffinity: {clusterNames: [alpha]}
                """
                        .formatted(name));
        try {
            control.run(
                    "wait",
                    "pv/" + name,
                    "--for=jsonpath={.status.phase}=Available",
                    "--timeout=1m");
            assertThat(alpha.field("pv/" + name, "{.spec.capacity.storage}")).isEqualTo("1Mi");
        } finally {
            control.run("delete", "pv/" + name, "clusterplacementpolicy/" + name);
        }
        eventually(
                () -> assertThat(alpha.run("get", "pv/" + name, "--ignore-not-found")).isEmpty());
    }

    @Test
    void everyControlNodeAcceptsATokenAndEnforcesAPolicy() {
        Path policy = LabFederation.ROOT.resolve("deploy/examples/admission/no-latest-tag.yaml");
        control.run("create", "serviceaccount", "robot");
        String token = control.run("create", "token", "robot");
        control.run("apply", "-f", policy.toString());
        try {
            for (int number = 1; number <= federation.controlNodes(); number++) {
                LabKubectl node = federation.control(number).in(namespace.name());
                String server =
                        node.run("config", "view", "-o=jsonpath={.clusters[0].cluster.server}");
                eventually(() -> {
                    assertThat(
                                    federation
                                            .kubectl(Path.of("/dev/null"))
                                            .run(
                                                    "--server=" + server,
                                                    "--insecure-skip-tls-verify",
                                                    "--token=" + token,
                                                    "auth",
                                                    "whoami"))
                            .contains("system:serviceaccount:" + namespace.name() + ":robot");
                    assertThat(
                                    node.attempt(
                                                    "run",
                                                    "latest",
                                                    "--image=busybox",
                                                    "--dry-run=server")
                                            .err())
                            .contains("a tag other than latest");
                });
            }
        } finally {
            control.run("delete", "-f", policy.toString());
        }
    }

    private static String deployment(String name, String moreMetadata) {
        return TestNamespace.withPods(
                """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %1$s%2$s}
                spec: {PODS(%1$s)}
                """
                        .formatted(name, moreMetadata));
    }
}
