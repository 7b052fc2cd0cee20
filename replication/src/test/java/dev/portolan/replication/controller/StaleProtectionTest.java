package dev.portolan.replication.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Ticker;

import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.ControlState.Blocker;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.VolumeGroupFixture;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.fake.BreakableStore;
import dev.portolan.replication.fake.FakeEpochs;
import dev.portolan.replication.fake.FakeVolumeMember;
import dev.portolan.replication.fake.FakeVolumeMemberPort;
import dev.portolan.replication.fake.ReplicationTestbed;
import dev.portolan.replication.view.ApplicationViewReader;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;

/** The backup has fra as the primary. Since then, ams has taken over, and now asks for a vote. */
final class StaleProtectionTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName AMS = new ClusterName("ams");
    private static final GroupName GROUP = GroupName.parse("shop/orders/data");
    private static final Epoch EPOCH = new Epoch(2);
    private static final long REQUEST = 7;

    @AutoClose private final BreakableStore store = new BreakableStore();
    private final FakeVolumeMember fra = new FakeVolumeMember(Path.of("unused"));
    private final FakeVolumeMember ams = new FakeVolumeMember(Path.of("unused"));
    private final MemberPort members = new FakeVolumeMemberPort(Map.of(FRA, fra, AMS, ams));

    @BeforeEach
    void failOverAfterTheBackup() {
        store.put(MemberCluster.key(FRA), MemberClusterFixture.aCluster("fra").document());
        store.put(MemberCluster.key(AMS), MemberClusterFixture.aCluster("ams").document());
        store.put(
                ReplicationTestbed.APPLICATION,
                Document.parse(
                        """
                        {"metadata": {"namespace": "shop", "name": "orders"}, "status": {"primary": "fra", "epoch": 1, "phase": "Protected"},
                         "spec": {"policy": "p", "preferredMember": "fra", "workload": {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "orders"}}}
                        """));
        var terms =
                new LeaseTerms(
                        EPOCH,
                        1,
                        AMS,
                        List.of(new VolumeGroup.Target(FRA, "fra", 1)),
                        10,
                        Optional.empty());
        put(
                FRA,
                VolumeGroupFixture.spec(GROUP, VolumeGroup.Role.Secondary, List.of("data"), EPOCH));
        put(
                AMS,
                VolumeGroupFixture.spec(GROUP, VolumeGroup.Role.Primary, List.of("data"), EPOCH)
                        .withPrimary(Optional.of(AMS))
                        .withLease(Optional.of(terms)));
        ams.updateStatus(
                GROUP,
                group ->
                        Optional.of(
                                group.status()
                                        .withEpochSeen(EPOCH)
                                        .withLease(
                                                new VolumeGroup.LeaseStatus(1, 10, REQUEST, ""))));
    }

    @Test
    void followsThePrimaryAndVotesForIt() {
        ProtectedApplication.Status status = run();

        assertThat(status.primary()).contains(AMS);
        assertThat(status.failbackSuspended()).contains(FRA);
        assertThat(ams.find(GROUP).orElseThrow().spec().renewed()).isEqualTo(REQUEST);
    }

    @Test
    void failsAnOperationThatWasPendingInTheBackup() {
        var key = new ResourceKey(ResourceType.RECOVERY_OPERATIONS, GROUP.namespace(), "old");
        store.put(
                key,
                Document.parse(
                        """
                        {"metadata": {"namespace": "shop", "name": "old"}, "spec": {"application": "orders", "type": "Failover", "acceptDataLoss": true}}
                        """));

        run();

        assertThat(
                        store.get(key, ReadConsistency.LOCAL)
                                .orElseThrow()
                                .content()
                                .text("status", "phase"))
                .isEqualTo("Failed");
    }

    @Test
    void doesNotVoteBesideAnotherLeader() {
        assertWaits(
                run(new Blocker(AMS, Blocker.Reason.OtherLeader, "")), "another control cluster");
    }

    @Test
    void anotherMembersLeaseCountsOnlyIfThePrimaryHasNone() {
        var other = new Blocker(FRA, Blocker.Reason.OtherLeader, "");
        assertWaits(
                run(other, new Blocker(AMS, Blocker.Reason.NoLease, "")),
                "another control cluster");

        run(other);
        assertThat(ams.find(GROUP).orElseThrow().spec().renewed()).isEqualTo(REQUEST);
    }

    @Test
    void doesNotVoteWhileTheWitnessIsSilent() {
        fra.setReachable(false);
        assertWaits(run(), "fra cannot confirm");
    }

    @Test
    void doesNotVoteAfterASealThatTheWatchHasMissed() {
        fra.stallWatch();
        put(
                FRA,
                VolumeGroupFixture.spec(
                        GROUP, VolumeGroup.Role.Candidate, List.of("data"), EPOCH.next()));
        assertWaits(run(), "fra knows a later epoch");
    }

    private void assertWaits(ProtectedApplication.Status status, String reason) {
        assertThat(ams.find(GROUP).orElseThrow().spec().renewed()).isZero();
        assertThat(status.hasReason(ProtectedApplication.Status.AWAITS_RESUME)).isTrue();
        assertThat(status.reason()).contains(reason);
    }

    private void put(ClusterName member, VolumeGroup.Spec spec) {
        ObjectNode object =
                ObjectSkeleton.of(
                        "internal.portolan.dev/v1alpha1",
                        VolumeGroup.KIND,
                        ApplicationViewReader.volumeGroupKey(GROUP));
        object.set("spec", Json.tree(spec));
        members.apply(member, Document.wrap(object), new Term(1));
    }

    private ProtectedApplication.Status run(Blocker... blockers) {
        ControlState stale = ControlState.INITIAL.asStale(ControlState.Cause.Restored, 1);
        var preview = new ControlState.Preview(List.of(blockers), List.of(), 0);
        store.put(
                ControlState.KEY,
                stale.withStatus(stale.status().withPreview(Optional.of(preview)))
                        .toDocument(Optional.empty(), Instant.EPOCH));
        var ports =
                new ReplicationControllers.Ports(
                        store,
                        store::state,
                        members,
                        new FakeEpochs(),
                        _ -> new PlacementPreview.NotSelected("no policy"),
                        CopyAdmission.NONE,
                        (_, _, _, _) -> {},
                        () -> Instant.EPOCH);
        new VirtualTimeDriver(
                        store,
                        new Term(1),
                        ports.events(),
                        ReplicationControllers.of(
                                ports,
                                ReplicationOptions.DEFAULTS,
                                Ticker.systemTicker(),
                                Executors.newVirtualThreadPerTaskExecutor()))
                .advance(Duration.ofSeconds(10));
        return ProtectedApplication.read(
                        ports.get(ReplicationTestbed.APPLICATION).orElseThrow().content())
                .status();
    }
}
