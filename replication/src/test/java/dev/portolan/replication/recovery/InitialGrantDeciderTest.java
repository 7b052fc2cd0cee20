package dev.portolan.replication.recovery;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Optional;

class InitialGrantDeciderTest {
    @Test
    void waitsWhileAnotherMemberHasTheOnlyDataOfAPod() {
        assertThat(obstacle(3, "data-db-3").orElseThrow()).startsWith("b has the claim data-db-3");
        assertThat(obstacle(3, "data-cache-3")).isEmpty();
    }

    @Test
    void theStaleClaimOfAFormerPrimaryIsNoObstacle() {
        assertThat(obstacle(1, "data-db-1")).isEmpty();
    }

    private static Optional<String> obstacle(int startInB, String claimInB) {
        Placement placement =
                Placement.read(
                        Document.parse(
                                """
                                {"metadata": {"namespace": "shop", "name": "db-statefulset"},
                                 "spec": {"workload": {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "db"},
                                  "replicas": 2, "clusters": [{"cluster": "a", "replicas": 2}], "ordinals": {"a": 1, "b": %d}}}
                                """
                                        .formatted(startInB)));
        MemberCluster b =
                MemberCluster.read(
                        aCluster("b")
                                .document()
                                .edit(root ->
                                        root.withArray("/status/volumeClaims/shop").add(claimInB)));
        return InitialGrantDecider.claimLeftBehind(
                placement, new ClusterName("a"), Map.of(b.name(), b));
    }
}
