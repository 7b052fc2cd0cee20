package dev.portolan.replication.csiaddons;

import static dev.portolan.replication.csiaddons.StorageKind.PersistentVolume;
import static dev.portolan.replication.csiaddons.StorageKind.PersistentVolumeClaim;
import static dev.portolan.replication.csiaddons.StorageKind.StorageClass;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

class MirroredClaimsTest {
    private static final ClaimStorage DATA =
            new ClaimStorage(
                    "data",
                    "rbd",
                    "1Gi",
                    List.of(),
                    Map.of(),
                    "Filesystem",
                    VolumeGroup.ClaimSource.Template);
    private static final MirrorRecord.Volume MIRRORED =
            new MirrorRecord.Volume(
                    "data", "pv", "ceph", "image", "1Gi", "Block", "", Map.of(), false);
    private static final String VOLUME_OF_THE_BANK =
            """
            'spec': {'csi': {'driver': 'ceph', 'volumeHandle': 'image'},
                     'claimRef': {'namespace': 'bank', 'name': 'data', 'uid': 'another'}}
            """;

    private final FakeStorageApi api = new FakeStorageApi();
    private final MirroredClaims claims =
            new MirroredClaims(api, Namespace.of("shop"), _ -> Optional.empty());

    @BeforeEach
    void addStorageClass() {
        api.put(
                StorageClass,
                "rbd",
                """
                'provisioner': 'ceph', 'parameters': {
                  'csi.storage.k8s.io/node-stage-secret-name': 'key-${pvc.name}',
                  'csi.storage.k8s.io/node-stage-secret-namespace': '${pvc.namespace}'}
                """);
    }

    @Test
    void aClaimCannotSendAnotherTenantsVolumeToTheReplica() {
        api.put(PersistentVolume, "pv", VOLUME_OF_THE_BANK);
        api.put(
                PersistentVolumeClaim,
                "data",
                "'spec': {'volumeName': 'pv'}, 'status': {'phase': 'Bound'}");

        assertThatThrownBy(() -> claims.retainAndDescribe("data"))
                .hasMessage("claim data is not bound to a volume");
    }

    @Test
    void aRecordCannotTakeAnotherTenantsVolume() {
        api.put(PersistentVolume, "pv", VOLUME_OF_THE_BANK);

        assertThatThrownBy(() -> claims.bind(DATA, MIRRORED))
                .hasMessageContaining("PersistentVolume pv exists");
        assertThat(api.list(PersistentVolumeClaim, "")).isEmpty();
    }

    @Test
    void aClaimForAnotherVolumeIsAnObstacle() {
        api.put(PersistentVolumeClaim, "data", "'spec': {'volumeName': 'empty'}");

        assertThat(claims.obstacle(DATA, MIRRORED).orElseThrow()).contains("claim data exists");
    }

    @Test
    void theSecretsOfOneDriverNeverGoToAnother() {
        api.put(StorageClass, "rbd", "'provisioner': 'other'");

        assertThatThrownBy(() -> claims.bind(DATA, MIRRORED))
                .hasMessageContaining("must have the provisioner ceph");
    }

    @Test
    void aNewVolumeIsReservedForItsClaimAndHasTheSecretsOfItsClass() {
        assertThat(claims.bind(DATA, MIRRORED)).isFalse();

        Document volume = api.require(PersistentVolume, "pv");
        assertThat(volume.text("spec", "claimRef", "uid")).isEqualTo("uid-data");
        assertThat(volume.text("spec", "volumeMode")).isEqualTo("Block");
        assertThat(volume.textMap("spec", "csi", "nodeStageSecretRef"))
                .isEqualTo(Map.of("name", "key-data", "namespace", "shop"));
    }

    @Test
    void aHostPathVolumeIsBoundOnlyToADirectoryThatExists() {
        claims.bind(
                DATA,
                new MirrorRecord.Volume(
                        "data",
                        "pv",
                        MirrorRecord.Volume.HOST_PATH,
                        "/mnt/a",
                        "1Gi",
                        "Filesystem",
                        "",
                        Map.of(),
                        false));

        Document volume = api.require(PersistentVolume, "pv");
        assertThat(volume.textMap("spec", "hostPath"))
                .isEqualTo(Map.of("path", "/mnt/a", "type", "Directory"));
        assertThat(volume.has("spec", "csi")).isFalse();
    }

    @Test
    void anUnusableVolumeIsNotBound() {
        var strict = new MirroredClaims(api, Namespace.of("shop"), _ -> Optional.of("is odd"));

        assertThatThrownBy(() -> strict.bind(DATA, MIRRORED))
                .hasMessage("the volume of claim data is odd");
        assertThat(api.list(PersistentVolumeClaim, "")).isEmpty();
    }

    @Test
    void onlyAClaimWhoseVolumeIsRetainedIsReleased() {
        String volume =
                """
                'spec': {'csi': {'driver': 'ceph', 'volumeHandle': '%s'}, 'persistentVolumeReclaimPolicy': '%s',
                  'claimRef': {'namespace': 'shop', 'name': 'data', 'uid': 'uid-data'}}
                """;
        api.put(
                PersistentVolumeClaim,
                "data",
                "'spec': {'volumeName': 'pv'}, 'status': {'phase': 'Bound'}");
        for (String kept :
                List.of(volume.formatted("image", "Delete"), volume.formatted("other", "Retain"))) {
            api.put(PersistentVolume, "pv", kept);
            claims.release(MIRRORED);
            assertThat(api.list(PersistentVolumeClaim, "")).hasSize(1);
        }

        api.put(PersistentVolume, "pv", volume.formatted("image", "Retain"));
        claims.release(MIRRORED);

        assertThat(api.list(PersistentVolumeClaim, "")).isEmpty();
    }
}
