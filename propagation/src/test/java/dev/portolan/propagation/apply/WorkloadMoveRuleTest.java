package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.statefulSet;
import static dev.portolan.members.MemberTestManifests.stored;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.StatefulSetOrdinals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Optional;

/**
 * Tests that {@code fra} scales down to its share, the replicas assigned to it, only as replicas
 * become ready in other members. A workload with volumes (a single writer) stops first instead.
 * Replica counts are given as desired, then ready.
 */
class WorkloadMoveRuleTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final ClusterName TYO = new ClusterName("tyo");

    /**
     * A fully ready, autoscaled workload counts for the share that was last applied to its member,
     * not for a larger one that is still pending.
     */
    @Test
    void autoscaledCopyCountsOnlyForItsAppliedShare() {
        DesiredObject drained = desiredObject(deployment("web", 6), 6, Map.of(LON, 6));
        assertThat(
                        replicasInFra(
                                drained,
                                new MemberReplicaCounts(3, 3),
                                new MemberReplicaCounts(3, 3).adjustedForAutoscaler(3)))
                .isEqualTo(3);
        assertThat(
                        replicasInFra(
                                drained,
                                new MemberReplicaCounts(3, 3),
                                new MemberReplicaCounts(6, 4).adjustedForAutoscaler(6)))
                .isEqualTo(2);
        assertThat(
                        replicasInFra(
                                drained,
                                new MemberReplicaCounts(3, 3),
                                new MemberReplicaCounts(6, 6).adjustedForAutoscaler(6)))
                .isZero();
    }

    @Test
    void aMoveKeepsTheOldCopiesUntilTheNewOnesAreReady() {
        DesiredObject moved = desiredObject(deployment("web", 3), 3, Map.of(LON, 3));
        assertThat(
                        WorkloadMoveRule.replicasToRun(
                                moved, FRA, Map.of(FRA, new MemberReplicaCounts(3, 3))))
                .isEqualTo(3);
        assertThat(
                        replicasInFra(
                                moved,
                                new MemberReplicaCounts(3, 3),
                                new MemberReplicaCounts(3, 0)))
                .isEqualTo(3);
        assertThat(
                        replicasInFra(
                                moved,
                                new MemberReplicaCounts(3, 3),
                                new MemberReplicaCounts(3, 2)))
                .isEqualTo(1);
        assertThat(
                        replicasInFra(
                                moved,
                                new MemberReplicaCounts(3, 3),
                                new MemberReplicaCounts(3, 3)))
                .isZero();
    }

    @Test
    void keepsLastCopyWhenWorkloadIsUnplaced() {
        DesiredObject unplaced = desiredObject(deployment("web", 3), 3, Map.of());
        assertThat(
                        WorkloadMoveRule.replicasToRun(
                                unplaced, FRA, Map.of(FRA, new MemberReplicaCounts(3, 3))))
                .isEqualTo(3);
    }

    @Test
    void scalesDownOnlyAsReplicasBecomeReadyElsewhere() {
        DesiredObject spread = desiredObject(deployment("web", 4), 4, Map.of(FRA, 1, LON, 3));
        assertThat(
                        replicasInFra(
                                spread,
                                new MemberReplicaCounts(4, 4),
                                new MemberReplicaCounts(3, 1)))
                .isEqualTo(3);
        assertThat(
                        replicasInFra(
                                spread,
                                new MemberReplicaCounts(3, 3),
                                new MemberReplicaCounts(3, 3)))
                .isEqualTo(1);
    }

    @Test
    void requestedScaleDownIsImmediate() {
        DesiredObject smaller = desiredObject(deployment("web", 1), 1, Map.of(FRA, 1));
        assertThat(
                        WorkloadMoveRule.replicasToRun(
                                smaller, FRA, Map.of(FRA, new MemberReplicaCounts(5, 5))))
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"3, true, 1", "3, false, 2", "0, true, 2"})
    void replicasOfWhichNoneIsReadyOutlastAMoveButNoScaleDown(
            int earlierInLon, boolean isCertain, int kept) {
        String shares = "[{'cluster': 'fra', 'replicas': %d}, {'cluster': 'lon', 'replicas': %d}]";
        Placement placement =
                Placement.read(
                        json(
                                "{'spec': {'workload': {}, 'replicas': 2, 'clusters': %1$s}, 'status': {'history': [{'clusters': %1$s}, {'clusters': %2$s}]}}"
                                        .formatted(
                                                shares.formatted(1, 1),
                                                shares.formatted(3, earlierInLon))));
        DesiredObject desired =
                desiredObject(deployment("web", 2), 2, Map.of(FRA, 1, LON, 1))
                        .withLimits(
                                PodLimits.of(placement, Optional.empty(), /* hasQuota= */ false));

        assertThat(
                        replicasInFra(
                                desired,
                                new MemberReplicaCounts(3, 0, isCertain),
                                new MemberReplicaCounts(1, 0)))
                .isEqualTo(kept);
    }

    @ParameterizedTest
    @CsvSource({"Divide, weight, 4", "Divide, min, 4", "Divide, max, 0", "Duplicate, max, 4"})
    void replicasBeyondAMaximumDoNotWaitForRoom(String mode, String field, int pending) {
        Placement placement =
                Placement.read(
                        json(
                                "{'spec': {'workload': {}, 'replicas': 6, 'clusters': [{'cluster':"
                                        + " 'fra', 'replicas': 2}]}}"));
        var policy =
                new StoredObject(
                        PlacementPolicy.key(Namespace.NONE, "p"),
                        Revision.ZERO,
                        Revision.ZERO,
                        json(
                                "{'spec': {'replicas': {'mode': '%s', 'perCluster': [{'%s': 2}]}}}"
                                        .formatted(mode, field)));

        assertThat(PodLimits.of(placement, Optional.of(policy), /* hasQuota= */ false).pending())
                .isEqualTo(pending);
    }

    @Test
    void duplicatedWorkloadIsRemovedOnlyWhenReplacementIsReady() {
        DesiredObject duplicated = desiredObject(deployment("web", 3), 3, Map.of(LON, 3, TYO, 3));
        MemberReplicaCounts full = new MemberReplicaCounts(3, 3);
        assertThat(
                        WorkloadMoveRule.replicasToRun(
                                duplicated,
                                FRA,
                                Map.of(FRA, full, LON, full, TYO, new MemberReplicaCounts(3, 1))))
                .isEqualTo(2);
        assertThat(
                        WorkloadMoveRule.replicasToRun(
                                duplicated, FRA, Map.of(FRA, full, LON, full, TYO, full)))
                .isZero();
    }

    @Test
    void aSingleWriterStopsBeforeItsSuccessorStarts() {
        DesiredObject moved = desiredObject(statefulSet("db"), 1, Map.of(LON, 1));
        Map<ClusterName, MemberReplicaCounts> copies = Map.of(FRA, new MemberReplicaCounts(1, 1));
        assertThat(WorkloadMoveRule.replicasToRun(moved, FRA, copies)).isZero();
        assertThat(WorkloadMoveRule.blockingMember(moved, LON, copies)).contains(FRA);
        assertThat(WorkloadMoveRule.blockingMember(moved, LON, Map.of())).isEmpty();
    }

    private static int replicasInFra(
            DesiredObject desired, MemberReplicaCounts fra, MemberReplicaCounts lon) {
        return WorkloadMoveRule.replicasToRun(desired, FRA, Map.of(FRA, fra, LON, lon));
    }

    private static DesiredObject desiredObject(
            Document template, int requestedReplicas, Map<ClusterName, Integer> shares) {
        ResourceType type =
                template.kind().equals("StatefulSet")
                        ? ResourceType.STATEFUL_SETS
                        : ResourceType.DEPLOYMENTS;
        return new DesiredObject(stored(type, template, 5), requestedReplicas, shares);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 3, 0", "1, 2, 2, 1", "0, 2, 2, 1"})
    void surplusReplicasKeepTheirOrdinalsAndPartition(
            int share, int replicas, int start, int partition) {
        MemberCluster member = MemberClusterFixture.aCluster("fra").build();
        Document template =
                Document.empty()
                        .edit(root ->
                                root.withObject("/spec/updateStrategy/rollingUpdate")
                                        .put("partition", 3));
        var stored =
                StoredObject.derived(
                        ResourceKey.of(ResourceType.STATEFUL_SETS, "db"),
                        new Revision(1),
                        template);
        DesiredObject desired =
                new DesiredObject(stored, 4, Map.of(member.name(), share))
                        .withOrdinals(Map.of(member.name(), 3L));

        Document copy =
                WorkloadMoveRule.keepingOrdinals(
                                desired,
                                member.name(),
                                replicas,
                                StatefulSetOrdinals.startingAt(template, 2))
                        .overriddenFor(member)
                        .template()
                        .content();

        assertThat(StatefulSetOrdinals.start(copy)).isEqualTo(start);
        assertThat(StatefulSetOrdinals.partition(copy)).isEqualTo(partition);
    }
}
