package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.statefulSet;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Map;

class StorageClassMapTest {
    private final StorageClassMap map = new StorageClassMap(Map.of("fast", "gp3"));

    @Test
    void mapsStorageClassNameAndLegacyAnnotation() {
        var claim =
                json(
                        """
                        {'kind': 'PersistentVolumeClaim',
                         'metadata': {'annotations': {'volume.beta.kubernetes.io/storage-class': 'fast'}},
                         'spec': {'storageClassName': 'fast'}}
                        """);
        assertThat(map.applyTo(claim))
                .isEqualTo(
                        json(
                                """
                                {'kind': 'PersistentVolumeClaim',
                                 'metadata': {'annotations': {'volume.beta.kubernetes.io/storage-class': 'gp3'}},
                                 'spec': {'storageClassName': 'gp3'}}
                                """));
    }

    @Test
    void mapsClaimTemplates() {
        assertThat(
                        map.applyTo(statefulSet("db"))
                                .items("spec", "volumeClaimTemplates")
                                .getFirst()
                                .at("/spec/storageClassName")
                                .asText())
                .isEqualTo("gp3");
    }

    @Test
    void keepsUnmappedClassNames() {
        var claim = json("{'kind':'PersistentVolumeClaim','spec':{'storageClassName':'slow'}}");
        assertThat(map.applyTo(claim)).isEqualTo(claim);
    }
}
