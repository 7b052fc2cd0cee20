package dev.portolan.replication.csiaddons;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.SharedStorage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;

class SharedVolumesTest {
    private static final List<ClusterName> PAIR =
            List.of(new ClusterName("fra"), new ClusterName("lon"));

    @ParameterizedTest
    @CsvSource({
        "/mnt/ceph/a, ''",
        "/mnt/ceph/.hidden, ''",
        "/mnt/ceph/missing, this node lacks",
        "/mnt/ceph, not below",
        "/mnt/ceph/, not below",
        "/mnt/ceph/., not below",
        "/mnt/cephalopod/a, not below",
        "/mnt/ceph/../../etc, not below",
        "/mnt/ceph/a/.., not below"
    })
    void aHostPathMustLieOnTheMountedStorage(String path, String reason) {
        var storage = new SharedStorage(PAIR, Optional.of("/mnt/ceph"), Optional.empty());
        var volume = volume(MirrorRecord.Volume.HOST_PATH, path, "Filesystem", false);

        assertReason(
                SharedVolumes.unusable(storage, volume, found -> !found.endsWith("missing")),
                reason);
    }

    @Test
    void aNodeWithoutTheMountHasNoUsableVolume() {
        var storage = new SharedStorage(PAIR, Optional.of("/mnt/ceph"), Optional.empty());
        var volume = volume(MirrorRecord.Volume.HOST_PATH, "/mnt/ceph/a", "Filesystem", false);

        assertReason(
                SharedVolumes.unusable(storage, volume, _ -> false),
                "no working mount at /mnt/ceph;");
    }

    @ParameterizedTest
    @CsvSource({
        "cephfs, Filesystem, true, , ''",
        "rbd, Filesystem, false, , may be block storage",
        "rbd, Block, true, , may be block storage",
        "rbd, Filesystem, false, blocklist, ''",
        "'', Filesystem, true, blocklist, neither"
    })
    void blockStorageNeedsANetworkFence(
            String driver, String mode, boolean manyNodes, String fence, String reason) {
        var storage = new SharedStorage(PAIR, Optional.empty(), Optional.ofNullable(fence));

        assertReason(
                SharedVolumes.unusable(storage, volume(driver, "id", mode, manyNodes), _ -> true),
                reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "mnt", "/mnt/", "/mnt/..", "/mnt//ceph"})
    void theMountPointMustBeAPlainPath(String path) {
        assertThatThrownBy(() -> new SharedStorage(PAIR, Optional.of(path), Optional.empty()))
                .hasMessageContaining("hostPath must be an absolute path");
    }

    private static void assertReason(Optional<String> actual, String expected) {
        if (expected.isEmpty()) {
            assertThat(actual).isEmpty();
        } else {
            assertThat(actual.orElseThrow()).contains(expected);
        }
    }

    private static MirrorRecord.Volume volume(
            String driver, String handle, String mode, boolean manyNodes) {
        return new MirrorRecord.Volume(
                "data", "pv", driver, handle, "1Gi", mode, "", Map.of(), manyNodes);
    }
}
