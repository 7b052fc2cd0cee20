package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

/** Follows a divided StatefulSet from its creation to the deletion of its namespace. */
@EndToEnd
@Tag("long")
class DividedStatefulSetIT {
    private static final String DB =
            TestNamespace.withPods(
                    """
                    ---
                    {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: 4, PODS(db),
                      updateStrategy: {rollingUpdate: {partition: 3}}, volumeClaimTemplates: [
                        {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}}]}}
                    """);

    private final TestNamespace namespace;
    private final LabKubectl control;

    DividedStatefulSetIT(LabFederation federation) {
        namespace = TestNamespace.create(federation, "divided");
        control = namespace.control();
    }

    @AfterAll
    void deleteNamespace() {
        control.run("delete", "namespace", namespace.name(), "--ignore-not-found");
        namespace.inMembers(
                "delete", "namespace", namespace.name(), "--wait=false", "--ignore-not-found");
    }

    @Test
    void podsAreNumberedAsOnOneClusterAndClaimsKeepTheNamespace() {
        namespace.applyPolicy(
                "db",
                TestNamespace.EVENLY + ", clusterAffinity: {clusterNames: [alpha, beta]}",
                "apps/v1 StatefulSet");
        control.apply(DB);
        awaitPods("db-0 db-1", "db-2 db-3");
        List<String> before = podUids();

        control.run("delete", "statefulset/db", "--cascade=orphan");
        control.apply(DB);
        awaitPods("db-0 db-1", "db-2 db-3");
        assertThat(podUids()).isEqualTo(before);

        control.run("set", "env", "statefulset/db", "VERSION=2");
        awaitPods("db-0 db-1", "db-2 db-3");
        String revision = control.field("statefulset/db", "{.status.updateRevision}");
        assertThat(
                        namespace.inMembers(
                                "get",
                                "pods",
                                "-o",
                                "name",
                                "-l",
                                "controller-revision-hash=" + revision))
                .containsExactly("pod/db-3");
        assertThat(
                        control.field(
                                "statefulset/db",
                                "{.status.currentReplicas} {.status.updatedReplicas}"))
                .isEqualTo("3 1");

        control.run("scale", "statefulset/db", "--replicas=5");
        awaitPods("db-0 db-1", "db-2 db-3 db-4");
        assertThat(podUids()).containsAll(before.subList(0, 3));
        control.run("scale", "statefulset/db", "--replicas=2");
        awaitPods("db-0 db-1", "");

        deleteNamespaceAndThenClaims();
    }

    @Test
    void aScaleDownKeepsThePodsBelowThePartition() {
        TestNamespace canary = TestNamespace.create(namespace.federation(), "canary");
        try {
            canary.applyPolicy("db", TestNamespace.EVENLY, "apps/v1 StatefulSet");
            canary.control()
                    .apply(
                            TestNamespace.withPods(
                                    """
                                    ---
                                    {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: 5, PODS(db),
                                      updateStrategy: {rollingUpdate: {partition: 4}}}}
                                    """));
            canary.control().run("rollout", "status", "statefulset/db", "--timeout=2m");
            canary.control().run("set", "env", "statefulset/db", "VERSION=2");
            awaitVersions(canary, "db-0=", "db-1=", "db-2=", "db-3=", "db-4=2");

            canary.control().run("scale", "statefulset/db", "--replicas=3");
            awaitVersions(canary, "db-0=", "db-1=", "db-2=");
        } finally {
            canary.delete();
        }
    }

    private static void awaitVersions(TestNamespace namespace, String... pods) {
        String template =
                "jsonpath={range"
                    + " .items[*]}{.metadata.name}={.spec.containers[0].env[*].value}{\"\\n\"}{end}";
        eventually(() ->
                assertThat(namespace.inMembers("get", "pods", "-o", template))
                        .containsExactlyInAnyOrder(pods));
    }

    private void deleteNamespaceAndThenClaims() {
        LabKubectl beta = namespace.member("beta");
        beta.run("create", "role", "theirs", "--verb=get", "--resource=pods");
        beta.run("delete", "pvc", "--all");
        control.run("delete", "namespace", namespace.name());
        awaitRetained("alpha", "persistentvolumeclaims/data-db-0");
        awaitRetained("beta", "roles.rbac.authorization.k8s.io/theirs");

        namespace.inMembers("delete", "pvc,roles", "--all");
        eventually(() ->
                assertThat(
                                namespace.inMembers(
                                        "get", "namespace", namespace.name(), "--ignore-not-found"))
                        .isEmpty());
    }

    private void awaitRetained(String member, String object) {
        eventually(() ->
                assertThat(
                                control.field(
                                        "membercluster/" + member,
                                        "{.status.conditions[*].message}"))
                        .contains(namespace.name() + " stays, because it holds " + object));
    }

    private void awaitPods(String inAlpha, String inBeta) {
        control.run("rollout", "status", "statefulset/db", "--timeout=2m");
        eventually(() ->
                assertThat(
                                Stream.of("alpha", "beta")
                                        .map(member ->
                                                namespace
                                                        .member(member)
                                                        .field(
                                                                "pods",
                                                                "{.items[*].metadata.name}")))
                        .containsExactly(inAlpha, inBeta));
    }

    private List<String> podUids() {
        return namespace.inMembers(
                "get", "pods", "--no-headers", "-o", "custom-columns=:metadata.uid");
    }
}
