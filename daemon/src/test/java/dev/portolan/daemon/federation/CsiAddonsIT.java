package dev.portolan.daemon.federation;

import static dev.portolan.daemon.federation.FakeMirroredStorage.VOLUME;
import static dev.portolan.daemon.federation.MirroredMember.CLAIM;
import static dev.portolan.daemon.federation.MirroredMember.SHOP;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.recovery.ProtectionReport;
import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.federation.FakeMirroredStorage.Site;
import dev.portolan.daemon.node.PortolanNode.LoopTiming;
import dev.portolan.demo.TestFederation;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.csiaddons.StorageKind;
import dev.portolan.replication.mover.PeerAuthority;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Tests mirrored and shared CSI volumes with a real control node, two real API servers and real
 * volume agents. The story of mirroring runs over simulated storage, and over two real Ceph
 * clusters. {@link FakeMirroredStorage} plays the csi-addons controllers; no CSI driver takes part.
 */
@Tag("long")
class CsiAddonsIT {
    private static final int NETWORK_OCTET = 57;
    private static final String EAST_ADDRESS = "192.0.2.1";
    private static final String WEST_ADDRESS = "192.0.2.2";

    private static final String MIRRORING =
            "csiAddons: {members: [east, west], volumeReplicationClass: every-second,"
                    + " networkFenceClass: blocklist}";

    private static final String APPLICATION =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: ProtectedApplication
            metadata: {name: db}
            spec:
              policy: mirrored
              preferredMember: east
              workload: {apiVersion: apps/v1, kind: StatefulSet, name: db}
            ---
            apiVersion: portolan.dev/v1alpha1
            kind: PlacementPolicy
            metadata: {name: db}
            spec:
              resourceSelectors: [{apiVersion: apps/v1, kind: StatefulSet, name: db}]
              replicas: {mode: Divide, division: Pack}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db}
            spec:
              serviceName: db
              selector: {matchLabels: {app: db}}
              template:
                metadata: {labels: {app: db}}
                spec: {containers: [{name: main, image: registry.example.org/db:1}]}
              volumeClaimTemplates:
                - metadata: {name: data}
                  spec: {storageClassName: mirrored, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """;

    /**
     * The speed of a storage system.
     *
     * @param tick the pause between the rounds of the controllers and the pod
     * @param patience the time that one step of the story may take
     */
    private record Pace(Duration rpo, Duration tick, Duration patience) {
        static final Pace SIMULATED =
                new Pace(Duration.ofMillis(5900), Duration.ofMillis(150), Duration.ofSeconds(30));

        /** Ceph updates an image's status, and looks for a new primary, every 30 seconds. */
        static final Pace CEPH =
                new Pace(Duration.ofMinutes(2), Duration.ofSeconds(1), Duration.ofMinutes(5));
    }

    private Pace pace;
    private TestFederation federation;
    private FakeMirroredStorage storage;
    private int operations;

    @Test
    @Timeout(300)
    void drivesSimulatedStorage(@TempDir Path home) throws Exception {
        pace = Pace.SIMULATED;
        run(SimulatedImage.pair(), home, this::mirrorsAndFailsOver);
    }

    @Test
    @Timeout(1500)
    void drivesCephRbd(@TempDir Path home) throws Exception {
        pace = Pace.CEPH;
        try (var east = new CephSite(home.resolve("ceph-east"), EAST_ADDRESS);
                var west = new CephSite(home.resolve("ceph-west"), WEST_ADDRESS)) {
            CephSite.startPeers(east, west);
            run(
                    List.of(new RbdImage(east, west), new RbdImage(west, east)),
                    home,
                    this::mirrorsAndFailsOver);
        }
    }

    @Test
    @Timeout(300)
    void handsOverSharedBlockStorageOnlyBehindAFence(@TempDir Path home) throws Exception {
        pace = Pace.SIMULATED;
        MirroredImage image = new SimulatedImage();
        run(
                List.of(image, image),
                home,
                (east, west) -> {
                    east.member.installCsiAddons();
                    west.member.installCsiAddons();
                    applyPolicy("sharedStorage: {members: [east, west]}");
                    federation.apply(SHOP, APPLICATION);
                    awaitReason("may be block storage");
                    applyPolicy(
                            "sharedStorage: {members: [east, west], networkFenceClass: blocklist}");
                    awaitProtectedOn(east);

                    relocatesWithoutLoss(east, west);
                    bindsTheVolumeWithoutAFence(west);
                    relocatesWithoutLoss(west, east);

                    storage.fencingWorks = false;
                    east.isDown = true;
                    failOverBehindAFence(east, west);
                    assertThat(status().lastRecovery().orElseThrow().lostAfter()).isEmpty();

                    east.isDown = false;
                    east.member.startAgent();
                    awaitProtectedOn(west);
                    eventually(() -> assertThat(east.isFenced).isFalse());
                });
    }

    private interface Story {
        void run(Site east, Site west) throws IOException;
    }

    private void run(List<MirroredImage> images, Path home, Story story) throws Exception {
        PeerAuthority authority = PeerAuthority.create(Instant.now());
        try (var east = new MirroredMember("east", EAST_ADDRESS + "/32", home, authority);
                var west = new MirroredMember("west", WEST_ADDRESS + "/32", home, authority);
                var started = startFederation()) {
            federation = started;
            join(east, west);
            try (var fake = new FakeMirroredStorage(east, west, images, pace.tick())) {
                storage = fake;
                story.run(fake.first, fake.second);
            }
            assertThat(storage.violations).isEmpty();
        }
    }

    private void mirrorsAndFailsOver(Site east, Site west) throws IOException {
        protectsOnceBothMembersHaveCsiAddons(east.member, west.member);
        reportsTheAgeOfTheCopyAndKeepsItsEngine();
        refuses("Drill", "target: west");
        refuses("Restore", "acceptDataLoss: true, restore: {generation: 1}");
        relocatesWithoutLoss(east, west);
        bindsTheVolumeWithoutAFence(west);
        // At once: Ceph resumes copying only up to 30 seconds after a promotion.
        relocatesWithoutLoss(west, east);
        resumesAfterACancelledMove(east, west);
        failsOverOnceTheFenceHolds(east, west);
        resyncsTheOldPrimaryOnlyAfterADiscard(east, west);
    }

    private TestFederation startFederation() throws Exception {
        return TestFederation.start(
                SimulatedFleetSpec.demo().first(1).onFreePorts(NETWORK_OCTET),
                1,
                PortolanConfig.Telemetry.DEFAULTS,
                new LoopTiming(
                        MembersOptions.DEMO,
                        ReplicationOptions.DEMO.withStepDownTimeout(pace.patience())));
    }

    private void join(MirroredMember... members) throws IOException {
        for (MirroredMember member : members) {
            member.join();
            federation.apply(Namespace.NONE, manifestsOf(member));
        }
        await().atMost(Duration.ofSeconds(60))
                .until(() ->
                        federation.members().stream()
                                .allMatch(each ->
                                        each.isReady() && !each.status().storage().isEmpty()));
    }

    private static String manifestsOf(MirroredMember member) throws IOException {
        return """
        apiVersion: v1
        kind: Secret
        metadata: {name: %1$s, namespace: portolan-system}
        stringData:
          kubeconfig: |
        %2$s
        ---
        apiVersion: portolan.dev/v1alpha1
        kind: MemberCluster
        metadata: {name: %1$s}
        spec:
          region: %1$s
          credentialsRef: {namespace: portolan-system, name: %1$s}
        """
                .formatted(member.name, member.kubeconfig().indent(4));
    }

    private void protectsOnceBothMembersHaveCsiAddons(MirroredMember... members)
            throws IOException {
        applyPolicy(MIRRORING);
        federation.apply(SHOP, APPLICATION);
        for (MirroredMember member : members) {
            awaitReason(member.name + " has no VolumeReplicationClass every-second");
            member.installCsiAddons();
        }
        awaitProtectedOn(storage.first);
        assertThat(volumeIn(storage.first).text("spec", "persistentVolumeReclaimPolicy"))
                .isEqualTo("Retain");
    }

    private void applyPolicy(String engine) {
        federation.apply(
                Namespace.NONE,
                """
                {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
                ---
                apiVersion: portolan.dev/v1alpha1
                kind: ReplicationPolicy
                metadata: {name: mirrored}
                spec:
                  rpo: %dms
                  fencing: {leaseTtl: 3s}
                  %s
                """
                        .formatted(pace.rpo().toMillis(), engine));
    }

    private void reportsTheAgeOfTheCopyAndKeepsItsEngine() {
        storage.mirrors = false;
        patch(
                ResourceType.REPLICATION_POLICIES,
                Namespace.NONE,
                "mirrored",
                "{\"spec\": {\"csiAddons\": null}}");
        eventually(() -> {
            MirroredImage.Sync sync = storage.first.lastSync;
            assertThat(status().replicas().getFirst().cutTime())
                    .contains(sync.time().minus(sync.duration()));
            assertThat(status().conditions())
                    .extracting(Condition::reason)
                    .contains("EngineChanged");
        });
        storage.mirrors = true;
        applyPolicy(MIRRORING);
    }

    private void refuses(String type, String fields) {
        String operation = request(type, fields);
        eventually(() ->
                assertThat(
                                RecoveryOperation.read(
                                                federation.client().find(operation).orElseThrow())
                                        .status()
                                        .reason())
                        .isEqualTo("UnsupportedEngine"));
    }

    private void resumesAfterACancelledMove(Site primary, Site target) {
        storage.reportsDemotions = false;
        String operation = request("Relocate", "target: " + target.member.name);
        eventually(() -> assertThat(primary.isPrimary).isFalse());

        ControlClient.require(federation.client().send("DELETE", operation, "", ""), operation);
        eventually(() -> assertThat(status().epoch().value()).isEqualTo(4));
        storage.reportsDemotions = true;
        awaitProtectedOn(primary);
    }

    private void relocatesWithoutLoss(Site from, Site to) {
        List<String> written = from.writes;
        request("Relocate", "target: " + to.member.name);
        awaitProtectedOn(to);

        assertThat(status().lastRecovery().orElseThrow().lostAfter()).isEmpty();
        assertThat(to.writes).containsAll(written).containsAll(from.writes);
    }

    private void bindsTheVolumeWithoutAFence(Site to) {
        assertThat(
                        to.member.find(
                                StorageKind.NetworkFence,
                                Namespace.NONE,
                                "portolan-east-blocklist"))
                .isEmpty();
        assertThat(volumeIn(to).at("spec", "csi"))
                .isEqualTo(
                        Document.parse(
                                        """
                                        {"driver": "mirror.example.org", "volumeHandle": "image-1",
                                         "volumeAttributes": {"pool": "fast"},
                                         "nodeStageSecretRef": {"name": "key-of-west", "namespace": "storage"}}
                                        """)
                                .node());
    }

    private void failsOverOnceTheFenceHolds(Site from, Site to) {
        storage.fencingWorks = false;
        awaitNextCopy();
        from.isDown = true;
        int written = from.writes.size();
        eventually(() -> assertThat(from.writes).hasSizeGreaterThan(written + 1));
        failOverBehindAFence(from, to);

        Instant lostAfter = status().lastRecovery().orElseThrow().lostAfter().orElseThrow();
        assertThat(from.writes.stream().filter(write -> !to.writes.contains(write)))
                .isNotEmpty()
                .allSatisfy(lost ->
                        assertThat(Instant.parse(lost.substring(lost.indexOf(' ') + 1)))
                                .isAfter(lostAfter));
    }

    private void failOverBehindAFence(Site from, Site to) {
        from.member.stopAgent();
        request("Failover", "acceptDataLoss: true, target: " + to.member.name);

        awaitReason("waiting for NetworkFence portolan-east-blocklist: no monitor responds");
        storage.fencingWorks = true;
        eventually(() -> assertThat(status().primary()).contains(new ClusterName(to.member.name)));
    }

    private void resyncsTheOldPrimaryOnlyAfterADiscard(Site old, Site primary) {
        List<String> unreplicated = old.writes;
        old.isDown = false;
        assertThat(primary.image.admitsPeer()).isFalse();
        old.member.startAgent();

        awaitReason("until you run `portolan dr discard`");
        eventually(() -> assertThat(primary.image.admitsPeer()).isTrue());
        assertThat(old.isPrimary).isFalse();
        assertThat(old.writes).isEqualTo(unreplicated);
        assertThat(status().replicas().getFirst().verified()).isFalse();
        assertThat(status().divergences())
                .singleElement()
                .extracting(ProtectionReport::describe)
                .asString()
                .startsWith("east kept them from epoch 4 in its claims");

        List<String> written = primary.writes;
        storage.mayResync = true;
        request("Discard", "discard: [{group: default, epoch: 4}]");
        awaitProtectedOn(primary);
        assertThat(status().divergences()).isEmpty();
        assertThat(old.writes).containsAll(written).doesNotContain(unreplicated.getLast());
        assertThat(
                        old.member
                                .find(StorageKind.VolumeReplication, SHOP, CLAIM)
                                .map(replication -> replication.text("spec", "autoResync")))
                .contains("false");
    }

    /** Creates a RecoveryOperation, and returns its path. */
    private String request(String type, String fields) {
        operations++;
        String name = type.toLowerCase(Locale.ROOT) + "-" + operations;
        federation.apply(
                SHOP,
                """
                apiVersion: portolan.dev/v1alpha1
                kind: RecoveryOperation
                metadata: {name: %s}
                spec: {application: db, type: %s, %s}
                """
                        .formatted(name, type, fields));
        return TestFederation.portolanPath(ResourceType.RECOVERY_OPERATIONS, SHOP, name);
    }

    private void awaitProtectedOn(Site site) {
        eventually(() -> {
            ProtectedApplication.Status status = status();
            assertThat(status.phase()).as(status.reason()).isEqualTo("Protected");
            assertThat(status.primary())
                    .as(status.reason())
                    .isEqualTo(Optional.of(new ClusterName(site.member.name)));
            assertThat(site.writes).last().asString().startsWith(site.member.name);
            assertThat(site.member.hasPod).isTrue();
        });
    }

    private void awaitNextCopy() {
        Instant start = Instant.now();
        eventually(() ->
                assertThat(status().replicas().getFirst().cutTime().orElseThrow()).isAfter(start));
    }

    private void awaitReason(String text) {
        eventually(() -> assertThat(status().reason()).contains(text));
    }

    private void eventually(ThrowingRunnable assertion) {
        await().atMost(pace.patience())
                .failFast(() -> assertThat(storage.violations).isEmpty())
                .untilAsserted(assertion);
    }

    private static Document volumeIn(Site site) {
        return site.member.find(StorageKind.PersistentVolume, Namespace.NONE, VOLUME).orElseThrow();
    }

    private ProtectedApplication.Status status() {
        String path = TestFederation.portolanPath(ResourceType.PROTECTED_APPLICATIONS, SHOP, "db");
        return ProtectedApplication.read(federation.client().find(path).orElseThrow()).status();
    }

    private void patch(ResourceType type, Namespace namespace, String name, String json) {
        String path = TestFederation.portolanPath(type, namespace, name);
        ControlClient.require(
                federation.client().send("PATCH", path, "application/merge-patch+json", json),
                path);
    }
}
