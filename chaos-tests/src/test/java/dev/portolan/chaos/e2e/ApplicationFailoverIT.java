package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * Breaks an application in one real member with override policies, and sees its replicas leave and
 * return.
 */
@EndToEnd
@Tag("long")
class ApplicationFailoverIT {
    private final TestNamespace namespace;
    private final LabKubectl control;

    ApplicationFailoverIT(LabFederation federation) {
        namespace = TestNamespace.create(federation, "unhealthy");
        control = namespace.control();
    }

    @AfterAll
    void cleanUp() {
        namespace.delete();
        control.run("delete", "clusteroverridepolicy", namespace.name(), "--ignore-not-found");
    }

    @Test
    void replicasLeaveAMemberInWhichTheyCrashAndReturnAfterARestart() {
        control.apply(
                """
                apiVersion: portolan.dev/v1alpha1
                kind: ClusterOverridePolicy
                metadata: {name: %1$s}
                spec:
                  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, namespace: %1$s}]
                  overrides: [{name: mirror, images: [{registry: docker.io/library}]}]
                ---
                apiVersion: portolan.dev/v1alpha1
                kind: OverridePolicy
                metadata: {name: outage}
                spec:
                  resourceSelectors: [{apiVersion: v1, kind: ConfigMap}]
                  overrides:
                    - name: beta
                      clusters: {clusterNames: [beta]}
                      embedded: [{path: /data/FILE, format: YAML, patch: [{op: replace, path: /database, value: down}]}]
                ---
                {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {FILE: "database: up"}}
                ---
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: web}
                spec:
                  replicas: 2
                  selector: {matchLabels: {app: web}}
                  template:
                    metadata: {labels: {app: web}}
                    spec:
                      terminationGracePeriodSeconds: 0
                      containers:
                        - name: main
                          image: busybox:1
                          command: [sh, -c, "echo $FILE | grep up && sleep 9999"]
                          envFrom: [{configMapRef: {name: settings}}]
                """
                        .formatted(namespace.name()));
        namespace.applyPolicy(
                "web",
                TestNamespace.EVENLY
                        + ", clusterAffinity: {exclude: [gamma]}, failover: {unhealthyAfter: 25s}",
                "apps/v1 Deployment");

        control.run(
                "wait",
                "deployment/web",
                "--for=jsonpath={.status.readyReplicas}=2",
                "--timeout=120s");
        eventually(() -> assertThat(copies()).containsExactly("docker.io/library/busybox:1 2"));
        assertThat(namespace.events("web", "UnhealthyInMember").toString()).contains("in beta");
        assertThat(control.field("placement/web-deployment", "{.status.history[0].reason}"))
                .contains("no replica stayed ready in beta");

        control.run("delete", "overridepolicy/outage");
        control.run("rollout", "restart", "deployment/web");

        eventually(() ->
                assertThat(copies()).hasSize(2).containsOnly("docker.io/library/busybox:1 1"));
    }

    private List<String> copies() {
        return namespace.inMembers(
                "get",
                "deployment/web",
                "--ignore-not-found",
                "-o=jsonpath={.spec.template.spec.containers[0].image} {.status.readyReplicas}");
    }
}
