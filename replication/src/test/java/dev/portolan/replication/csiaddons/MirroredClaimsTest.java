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
            new MirrorRecord.Volume("data", "pv", "ceph", "image", "1Gi", "Block", "", Map.of());
    private static final String VOLUME_OF_THE_BANK =
            """
            'spec': {'csi': {'driver': 'ceph', 'volumeHandle': 'image'},
                     'claimRef': {'namespace': 'bank', 'name': 'data', 'uid': 'another'}}
            """;

    private final FakeStorageApi api = new FakeStorageApi();
    private final MirroredClaims claims = new MirroredClaims(api, Namespace.of("shop"));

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

        assertThatThrownBy(() -> claims.retainAndDescribe("data", "ceph"))
                .hasMessage("claim data is not bound to a volume");
    }

    @Test
    void aRecordCannotTakeAnotherTenantsVolume() {
        api.put(PersistentVolume, "pv", VOLUME_OF_THE_BANK);

        assertThatThrownBy(() -> claims.bind(DATA, MIRRORED, "ceph"))
                .hasMessageContaining("PersistentVolume pv exists");
        assertThat(api.list(PersistentVolumeClaim, "")).isEmpty();
    }

    @Test
    void aClaimForAnotherVolumeIsAnObstacle() {
        api.put(PersistentVolumeClaim, "data", "'spec': {'volumeName': 'empty'}");

        assertThat(claims.obstacle(DATA, MIRRORED, "ceph").orElseThrow())
                .contains("claim data exists");
    }

    @Test
    void theSecretsOfOneDriverNeverGoToAnother() {
        api.put(StorageClass, "rbd", "'provisioner': 'other'");

        assertThatThrownBy(() -> claims.bind(DATA, MIRRORED, "ceph"))
                .hasMessageContaining("must both have the provisioner ceph");
    }

    @Test
    void aNewVolumeIsReservedForItsClaimAndHasTheSecretsOfItsClass() {
        assertThat(claims.bind(DATA, MIRRORED, "ceph")).isFalse();

        Document volume = api.require(PersistentVolume, "pv");
        assertThat(volume.text("spec", "claimRef", "uid")).isEqualTo("uid-data");
        assertThat(volume.text("spec", "volumeMode")).isEqualTo("Block");
        assertThat(volume.textMap("spec", "csi", "nodeStageSecretRef"))
                .isEqualTo(Map.of("name", "key-data", "namespace", "shop"));
    }
}
