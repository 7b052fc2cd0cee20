package dev.portolan.replication.planner;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.Retention;
import dev.portolan.model.volume.SharedStorage;
import dev.portolan.model.volume.SnapshotMethod;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;
import dev.portolan.replication.ReplicationOptions;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests the choice of member clusters for standby copies (replicas) of volumes that "fra" writes. A
 * copy is useful only where the workload could run after a failover, so the scheduler's rejections
 * apply. The filter "primary" is exempt, because it only says that the data is elsewhere now.
 */
class ReplicationPlannerTest {
    private static final Instant NOW = Instant.parse("2026-01-02T00:00:00Z");
    private final ReplicationPlanner planner = new ReplicationPlanner(ReplicationOptions.DEFAULTS);

    @Test
    void selectsNearestMemberInAnotherRegion() {
        ReplicationPlanner.Selection selection =
                select(
                        spec(1, "region"),
                        List.of(),
                        "",
                        fra().withLatency(12, "lon").withLatency(90, "vir").withLatency(3, "muc"),
                        clusterWithStorage("lon"),
                        clusterWithStorage("vir"),
                        clusterWithStorage("muc").inRegion("aws", "eu-central"));
        assertThat(selection.replicas()).containsExactly(new ClusterName("lon"));
        assertThat(selection.shortfall()).isEmpty();
    }

    @Test
    void selectsTheMemberThatSharesTheStorageEvenInTheSameRegion() {
        var storage =
                new SharedStorage(
                        List.of(new ClusterName("fra"), new ClusterName("muc")),
                        Optional.empty(),
                        Optional.empty());
        ReplicationPlanner.Selection selection =
                select(
                        spec(1, "region").withSharedStorage(Optional.of(storage)),
                        List.of(),
                        "",
                        fra().withLatency(1, "lon").withLatency(30, "muc"),
                        clusterWithStorage("lon"),
                        clusterWithStorage("muc").inRegion("aws", "eu-central"));
        assertThat(selection.replicas()).containsExactly(new ClusterName("muc"));
    }

    @Test
    void keepsCurrentReplicaEvenIfAnotherMemberIsNearer() {
        assertThat(
                        select(
                                        spec(1, "region"),
                                        List.of("vir"),
                                        "",
                                        fra().withLatency(12, "lon").withLatency(90, "vir"),
                                        clusterWithStorage("lon"),
                                        clusterWithStorage("vir"))
                                .replicas())
                .containsExactly(new ClusterName("vir"));
    }

    @Test
    void replacesALostReplicaAtOnceOnlyIfTheRpoIsEnforced() {
        for (boolean enforced : List.of(false, true)) {
            assertThat(
                            select(
                                            spec(1, "region", enforced),
                                            List.of("vir"),
                                            "",
                                            fra(),
                                            clusterWithStorage("lon"),
                                            clusterWithStorage("vir").notReadySince(NOW))
                                    .replicas())
                    .containsExactly(new ClusterName(enforced ? "lon" : "vir"));
        }
    }

    @Test
    void keepsCurrentReplicaWhoseStorageClassHasVanished() {
        assertThat(
                        select(
                                        spec(1, "region"),
                                        List.of("vir"),
                                        "",
                                        fra(),
                                        clusterWithStorage("lon"),
                                        aCluster("vir"))
                                .replicas())
                .containsExactly(new ClusterName("vir"));
    }

    @Test
    void replacesUnreadyReplicaOnlyAfterGracePeriod() {
        MemberClusterFixture recentlyLost =
                clusterWithStorage("vir").notReadySince(NOW.minusSeconds(10));
        MemberClusterFixture longLost =
                clusterWithStorage("vir").notReadySince(NOW.minusSeconds(3600));
        assertThat(
                        select(
                                        spec(1, "region"),
                                        List.of("vir"),
                                        "",
                                        fra(),
                                        clusterWithStorage("lon"),
                                        recentlyLost)
                                .replicas())
                .containsExactly(new ClusterName("vir"));
        assertThat(
                        select(
                                        spec(1, "region"),
                                        List.of("vir"),
                                        "",
                                        fra(),
                                        clusterWithStorage("lon"),
                                        longLost)
                                .replicas())
                .containsExactly(new ClusterName("lon"));
    }

    @Test
    void spreadsReplicasAcrossFailureDomains() {
        ReplicationPlanner.Selection selection =
                select(
                        spec(2, "provider"),
                        List.of(),
                        "",
                        fra().withLatency(1, "lon").withLatency(2, "bru").withLatency(3, "vir"),
                        clusterWithStorage("lon").inRegion("gcp", "uk"),
                        clusterWithStorage("bru").inRegion("gcp", "be"),
                        clusterWithStorage("vir").inRegion("azure", "us"));
        assertThat(selection.replicas())
                .containsExactly(new ClusterName("lon"), new ClusterName("vir"));
    }

    @Test
    void explainsWhyEachMemberWasRejected() {
        ReplicationPlanner.Selection selection =
                select(
                        spec(1, "region"),
                        List.of(),
                        "",
                        fra(),
                        clusterWithStorage("muc").inRegion("aws", "eu-central"),
                        clusterWithStorage("lon").notReadySince(NOW.minusSeconds(9)),
                        aCluster("vir"));
        assertThat(selection.replicas()).isEmpty();
        assertThat(selection.shortfall())
                .startsWith("0 of 1 replica could be placed: ")
                .contains("muc shares region aws/eu-central")
                .contains("lon is not ready")
                .contains("vir has no default storage class");
    }

    @ParameterizedTest
    @ValueSource(strings = {"region", "provider"})
    void membersThatNameNoFailureDomainShareOne(String key) {
        ReplicationPlanner.Selection selection =
                select(
                        spec(1, key),
                        List.of(),
                        "",
                        fra().inRegion("", ""),
                        clusterWithStorage("lon").inRegion("", ""));

        assertThat(selection.shortfall())
                .contains("lon has no %s; set it with `portolan join --%s`".formatted(key, key));
    }

    @Test
    void honorsSchedulerRejectionsExceptForDataLocality() {
        assertThat(
                        select(
                                        spec(1, "region"),
                                        List.of(),
                                        "taint",
                                        fra(),
                                        clusterWithStorage("lon"))
                                .replicas())
                .isEmpty();
        assertThat(
                        select(
                                        spec(1, "region"),
                                        List.of(),
                                        "primary",
                                        fra(),
                                        clusterWithStorage("lon"))
                                .replicas())
                .containsExactly(new ClusterName("lon"));
    }

    @Test
    void choosesAMemberWithoutRoomOnlyIfThereIsNoOther() {
        MemberClusterFixture primary = fra().withLatency(12, "lon").withLatency(90, "vir");
        MemberClusterFixture full = clusterWithStorage("lon");

        assertThat(select(spec(1, "region"), List.of(), "capacity", primary, full).replicas())
                .containsExactly(new ClusterName("lon"));
        assertThat(
                        select(
                                        spec(1, "region"),
                                        List.of(),
                                        "capacity",
                                        primary,
                                        full,
                                        clusterWithStorage("vir"))
                                .replicas())
                .containsExactly(new ClusterName("vir"));
    }

    @Test
    void makesNoNewCopyWithoutPermissionOrWithoutAPolicy() {
        assertThat(
                        select(
                                        spec(1, "region"),
                                        List.of(),
                                        "permission",
                                        fra(),
                                        clusterWithStorage("lon"))
                                .replicas())
                .isEmpty();
        var vir = new ClusterName("vir");
        var unselected =
                new ReplicationPlanner.Input(
                        spec(2, "cluster"),
                        new ClusterName("fra"),
                        List.of(vir),
                        Optional.of(new ClusterName("lon")),
                        Maps.uniqueIndex(
                                List.of(
                                        fra().build(),
                                        clusterWithStorage("lon").build(),
                                        clusterWithStorage("vir").build()),
                                MemberCluster::name),
                        List.of(),
                        Map.of());
        assertThat(planner.select(unselected, NOW).replicas()).containsExactly(vir);
    }

    private static MemberClusterFixture fra() {
        return clusterWithStorage("fra").inRegion("aws", "eu-central");
    }

    private static MemberClusterFixture clusterWithStorage(String name) {
        return aCluster(name).withMemberStorageClass("std", true, Bytes.ofGibi(100));
    }

    private static ReplicationPolicy.Spec spec(int replicas, String topologyKey) {
        return spec(replicas, topologyKey, /* enforceRpo= */ false);
    }

    private static ReplicationPolicy.Spec spec(
            int replicas, String topologyKey, boolean enforceRpo) {
        return new ReplicationPolicy.Spec(
                "5m",
                enforceRpo,
                replicas,
                topologyKey,
                null,
                null,
                Map.of(),
                Retention.DEFAULT,
                Optional.empty(),
                SnapshotMethod.Auto,
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty());
    }

    /**
     * @param refusedBy the scheduler filter that rejects the cluster "lon", or an empty string
     */
    private ReplicationPlanner.Selection select(
            ReplicationPolicy.Spec policy,
            List<String> current,
            String refusedBy,
            MemberClusterFixture... members) {
        List<MemberCluster> clusters = new ArrayList<>();
        Arrays.stream(members).map(MemberClusterFixture::build).forEach(clusters::add);
        PlacementVerdict verdict =
                new PlacementVerdict(
                        new ClusterName("lon"), 0, Optional.of(0), 0, List.of(), refusedBy, "no");
        return planner.select(
                new ReplicationPlanner.Input(
                        policy,
                        new ClusterName("fra"),
                        current.stream().map(ClusterName::new).toList(),
                        Optional.empty(),
                        Maps.uniqueIndex(clusters, MemberCluster::name),
                        List.of(
                                new ClaimStorage(
                                        "data-orders-0",
                                        "",
                                        "1Gi",
                                        List.of(),
                                        Map.of(),
                                        "Filesystem",
                                        VolumeGroup.ClaimSource.Template)),
                        Map.of(verdict.cluster(), verdict)),
                NOW);
    }
}
