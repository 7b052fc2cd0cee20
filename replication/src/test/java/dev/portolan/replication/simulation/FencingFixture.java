package dev.portolan.replication.simulation;

import com.google.common.collect.Maps;

import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.Retention;
import dev.portolan.model.volume.SnapshotMethod;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;
import dev.portolan.replication.view.BackupView;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The fixed objects of {@link FencingSimulation}: the application, its policy and its placement.
 */
final class FencingFixture {
    static final GroupName GROUP = new GroupName(new Namespace("shop"), "orders", "data");

    /** The leaders' wall-clock time at the start of the simulation. */
    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    static final List<ClaimStorage> CLAIMS =
            List.of(
                    new ClaimStorage(
                            "data-orders-0",
                            "",
                            "1Gi",
                            List.of(),
                            Map.of(),
                            "Filesystem",
                            VolumeGroup.ClaimSource.Template));

    private static final ProtectedApplication.Spec APPLICATION_SPEC =
            new ProtectedApplication.Spec(
                    "tight",
                    new ProtectedApplication.Target("apps/v1", "StatefulSet", "orders"),
                    List.of(),
                    Optional.empty(),
                    Optional.of(new ClusterName("a")),
                    0,
                    List.of());

    private static final Placement PLACEMENT =
            Placement.read(
                    Document.parse(
                            """
                            {"metadata": {"namespace": "shop", "name": "orders-statefulset"},
                             "spec": {"workload": {"apiVersion": "apps/v1", "kind": "StatefulSet",
                               "name": "orders"}, "replicas": 1,
                              "clusters": [{"cluster": "a", "replicas": 1}]}}
                            """));

    /** Decoding a member is slow, and probes happen at few distinct times. */
    private static final Map<MemberState, MemberCluster> MEMBERS = new ConcurrentHashMap<>();

    private record MemberState(
            ClusterName name, boolean ready, boolean serving, long sinceMillis) {}

    private FencingFixture() {}

    static ReplicationPolicy policy(int replicas, int leaseSeconds) {
        return new ReplicationPolicy(
                "tight",
                new ReplicationPolicy.Spec(
                        "3s",
                        false,
                        replicas,
                        "cluster",
                        new ReplicationPolicy.Fencing(leaseSeconds + "s"),
                        new ReplicationPolicy.AutoFailover(true, "1s", Optional.empty()),
                        Map.of(),
                        Retention.DEFAULT,
                        Optional.empty(),
                        SnapshotMethod.Auto,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        Optional.empty(),
                        Optional.empty()));
    }

    /**
     * Returns a member that has been in the given state since {@code sinceMillis} after the start.
     */
    static MemberCluster member(
            ClusterName name, boolean ready, boolean serving, long sinceMillis) {
        return MEMBERS.computeIfAbsent(
                new MemberState(name, ready, serving, sinceMillis), FencingFixture::decode);
    }

    private static MemberCluster decode(MemberState state) {
        Instant since = START.plusMillis(state.sinceMillis());
        List<Condition> conditions =
                List.of(
                        Condition.of(MemberCluster.READY, state.ready(), "Probed", "", since),
                        Condition.of(MemberCluster.SERVING, state.serving(), "Probed", "", since));
        return MemberCluster.read(
                MemberClusterFixture.aCluster(state.name().value())
                        .withMemberStorageClass("std", true, Bytes.ofGibi(9))
                        .document()
                        .edit(root ->
                                root.withObject("/status")
                                        .set("conditions", Json.array(conditions))));
    }

    static ApplicationView view(
            ReplicationPolicy policy,
            ProtectedApplication.Status status,
            Map<ClusterName, MemberCluster> members,
            GroupView group,
            Optional<ClusterName> attestedStopped) {
        return new ApplicationView(
                new ProtectedApplication(
                        group.name().namespace(),
                        group.name().application(),
                        APPLICATION_SPEC,
                        status),
                Optional.of(policy),
                Optional.of(PLACEMENT),
                Maps.toMap(
                        members.keySet(),
                        name ->
                                new PlacementVerdict(
                                        name, 0, Optional.of(1), 0, List.of(), "", "")),
                members,
                List.of(group),
                attestedStopped,
                List.of(),
                List.of(),
                List.of(),
                group.claims().isEmpty()
                        ? Maps.toMap(members.keySet(), _ -> "no interpreter")
                        : Map.of(),
                Map.of(),
                PlacePermission.EVERYWHERE,
                BackupView.NONE,
                List.of(),
                new FederationKey(Optional.empty()),
                ControlState.INITIAL);
    }
}
