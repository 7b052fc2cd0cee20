package dev.portolan.replication.recovery;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup.ClaimSource;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;
import dev.portolan.replication.view.ApplicationView.GroupView;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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

    @Test
    void waitsWhileAnotherCopyOfACustomWorkloadHasLeftItsData() {
        var claim =
                new ClaimStorage(
                        "data-db-0", "", "1Gi", List.of(), Map.of(), "", ClaimSource.Template);
        var group =
                new GroupView(
                        new GroupName(new Namespace("shop"), "db", "default"),
                        List.of(claim),
                        Optional.empty(),
                        Optional.empty(),
                        Set.of(),
                        Map.of());
        MemberCluster b = memberWith("data-db-0");

        assertThat(
                        InitialGrantDecider.claimOfAnotherCopy(
                                        group, new ClusterName("a"), Map.of(b.name(), b))
                                .orElseThrow())
                .startsWith("b also has the claim data-db-0");
        assertThat(InitialGrantDecider.claimOfAnotherCopy(group, b.name(), Map.of(b.name(), b)))
                .isEmpty();
        assertThat(
                        InitialGrantDecider.claimOfAnotherCopy(
                                        group,
                                        new ClusterName("a"),
                                        Map.of(b.name(), memberWith(MemberCluster.Status.UNLISTED)))
                                .orElseThrow())
                .startsWith("b has too many claims to list");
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
        MemberCluster b = memberWith(claimInB);
        return InitialGrantDecider.claimLeftBehind(
                placement, new ClusterName("a"), Map.of(b.name(), b));
    }

    private static MemberCluster memberWith(String claim) {
        return MemberCluster.read(
                aCluster("b")
                        .document()
                        .edit(root -> root.withArray("/status/volumeClaims/shop").add(claim)));
    }
}
