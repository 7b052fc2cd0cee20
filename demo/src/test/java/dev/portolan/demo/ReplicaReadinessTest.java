package dev.portolan.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.Revision;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Tests how the demo decides that its sample shop is up. A ready replica counts only within its
 * cluster's share, the number of replicas assigned there. Replicas left over from a move are
 * surplus. The expected values are ready, desired and surplus.
 */
class ReplicaReadinessTest {
    private static final ClusterName FRA = new ClusterName("aws-frankfurt");
    private static final ClusterName LON = new ClusterName("gcp-london");
    private static final ClusterName TYO = new ClusterName("gcp-tokyo");

    @Test
    void replicasOnPreviousClusterDoNotCountAsReady() {
        Placement moving =
                placement(4, List.of(share(FRA, 2), share(LON, 2)), ready(FRA, 2), ready(TYO, 2));

        ReplicaReadiness readiness = ReplicaReadiness.of(List.of(moving));

        assertThat(readiness).isEqualTo(new ReplicaReadiness(2, 4, 2));
        assertThat(readiness.isComplete()).isFalse();
        assertThat(readiness.describe())
                .isEqualTo(
                        "2 of 4 replicas are ready; 2 more still run on their previous clusters");
    }

    @Test
    void isCompleteBeforeOldReplicasTerminate() {
        Placement moved = placement(2, List.of(share(LON, 2)), ready(LON, 2), ready(TYO, 1));

        assertThat(ReplicaReadiness.of(List.of(moved))).isEqualTo(new ReplicaReadiness(2, 2, 1));
        assertThat(ReplicaReadiness.of(List.of(moved)).isComplete()).isTrue();
    }

    @Test
    void isIncompleteWithUnplacedReplicas() {
        Placement partiallyPlaced = placement(5, List.of(share(FRA, 3)), ready(FRA, 3));

        assertThat(ReplicaReadiness.of(List.of(partiallyPlaced)).isComplete()).isFalse();
        assertThat(ReplicaReadiness.of(List.of(partiallyPlaced)).describe())
                .isEqualTo("3 of 5 replicas are ready");
        assertThat(ReplicaReadiness.of(List.of()).isComplete()).as("no placements").isFalse();
    }

    private static ClusterReplicas share(ClusterName cluster, int replicas) {
        return new ClusterReplicas(cluster, replicas);
    }

    private static Placement.ClusterStatus ready(ClusterName cluster, int ready) {
        return new Placement.ClusterStatus(
                cluster, Optional.empty(), ready, ResourceVector.ZERO, "");
    }

    private static Placement placement(
            int replicas, List<ClusterReplicas> clusters, Placement.ClusterStatus... statuses) {
        return new Placement(
                Namespace.of("boutique"),
                "currency-deployment",
                new Placement.Spec(
                        new Placement.Target("apps/v1", "Deployment", "currency"),
                        "PlacementPolicy boutique/web",
                        replicas,
                        ResourceVector.ZERO,
                        clusters,
                        List.of(),
                        new Revision(17),
                        Instant.EPOCH,
                        0),
                Placement.Status.EMPTY.withClusters(List.of(statuses)));
    }
}
