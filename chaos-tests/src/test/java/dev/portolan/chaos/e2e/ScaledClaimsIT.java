package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks which claims a real StatefulSet controller deletes under {@code whenScaled: Delete}. */
@EndToEnd
@Tag("long")
class ScaledClaimsIT {
    private static final String MEMBERS = ", clusterAffinity: {clusterNames: [alpha, beta]}";
    private static final String DB =
            TestNamespace.withPods(
                    """
                    ---
                    {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: 4, PODS(db),
                      podManagementPolicy: Parallel, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}, volumeClaimTemplates: [
                        {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}}]}}
                    """);

    private TestNamespace namespace;

    @BeforeEach
    void createNamespace(LabFederation federation) {
        namespace = TestNamespace.create(federation, "scaled");
    }

    @AfterEach
    void deleteNamespace() {
        namespace.delete();
    }

    @Test
    void aChangeOfPlacementKeepsClaimsAndAScaleDownDeletesThem() {
        namespace.applyPolicy("db", "replicas: {mode: Duplicate}" + MEMBERS, "apps/v1 StatefulSet");
        namespace.control().apply(DB);
        await("pods", "db-0 db-1 db-2 db-3");
        namespace.control().run("scale", "statefulset/db", "--replicas=3");
        await("pvc", "data-db-0 data-db-1 data-db-2");

        namespace.applyPolicy("db", TestNamespace.EVENLY + MEMBERS, "apps/v1 StatefulSet");
        eventually(() -> assertThat(namespace.inMembers("get", "pods", "-o", "name")).hasSize(3));
        namespace.control().run("annotate", "statefulset/db", "edited=true");
        await(
                "statefulset",
                "{.items[*].spec.persistentVolumeClaimRetentionPolicy.whenScaled}",
                "Delete");

        // The garbage collector deletes a claim only if it has an owner.
        await("pvc", "{.items[*].metadata.ownerReferences}", "");
        await("pvc", "data-db-0 data-db-1 data-db-2");
    }

    @Test
    void aNewCopyOverOrphanedPodsKeepsTheirClaims() {
        namespace.applyPolicy("db", "replicas: {mode: Duplicate}" + MEMBERS, "apps/v1 StatefulSet");
        namespace.control().apply(DB);
        await("pods", "db-0 db-1 db-2 db-3");
        namespace.control().run("delete", "statefulset/db", "--cascade=orphan");
        await("statefulset", "");

        namespace.applyPolicy("db", TestNamespace.EVENLY + MEMBERS, "apps/v1 StatefulSet");
        namespace.control().apply(DB);

        eventually(() -> assertThat(namespace.inMembers("get", "pods", "-o", "name")).hasSize(4));
        await("pvc", "{.items[*].metadata.ownerReferences}", "");
        await("pvc", "data-db-0 data-db-1 data-db-2 data-db-3");
    }

    private void await(String kind, String names) {
        await(kind, "{.items[*].metadata.name}", names);
    }

    private void await(String kind, String path, String expected) {
        eventually(() -> {
            assertThat(namespace.member("alpha").field(kind, path)).isEqualTo(expected);
            assertThat(namespace.member("beta").field(kind, path)).isEqualTo(expected);
        });
    }
}
