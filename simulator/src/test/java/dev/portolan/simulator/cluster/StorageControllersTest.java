package dev.portolan.simulator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

class StorageControllersTest {
    private static final String SNAPSHOT =
            """
            {apiVersion: snapshot.storage.k8s.io/v1, kind: VolumeSnapshot, metadata: {name: backup},
             spec: {source: {persistentVolumeClaimName: data}}}
            """;

    @TempDir Path directory;
    private VirtualTimeMember member;

    @BeforeEach
    void start() {
        member = VirtualTimeMember.withTwoNodes(directory);
    }

    @Test
    void provisionsDirectoryThroughDefaultStorageClass() {
        member.apply(claim("data", "10Gi", ""));
        StoredObject claim = member.get(ResourceType.VOLUME_CLAIMS, "data");
        assertThat(claim.content().text("status", "phase")).isEqualTo("Bound");
        assertThat(claim.content().text("spec", "storageClassName")).isEqualTo("gp3");
        assertThat(member.paths.claim(VirtualTimeMember.SHOP, "data")).isDirectory();
        StoredObject volume = member.list(ResourceType.VOLUMES).getFirst();
        assertThat(volume.key().name()).isEqualTo(claim.content().text("spec", "volumeName"));
        assertThat(volume.content().text("status", "phase")).isEqualTo("Bound");
        assertThat(capacity("gp3")).isEqualTo("90Gi");
    }

    @Test
    void honorsLegacyStorageClassAnnotation() {
        member.apply(
                claim("data", "1Gi", "")
                        .replace(
                                "{name: data}",
                                "{name: data, annotations:"
                                        + " {volume.beta.kubernetes.io/storage-class: kept}}"));
        assertThat(member.list(ResourceType.VOLUMES))
                .extracting(volume -> volume.content().text("spec", "storageClassName"))
                .containsExactly("kept");
    }

    @Test
    void claimStaysPendingForUnknownClassOrInsufficientCapacity() {
        member.apply(claim("odd", "1Gi", "storageClassName: missing,"));
        member.apply(claim("huge", "200Gi", ""));
        assertThat(member.list(ResourceType.VOLUME_CLAIMS))
                .extracting(claim -> claim.content().text("status", "phase"))
                .containsExactly("Pending", "Pending");
    }

    @Test
    void deletingAClaimDeletesItsDataUnlessRetained() throws IOException {
        member.apply(claim("data", "1Gi", ""));
        member.apply(claim("safe", "1Gi", "storageClassName: kept,"));
        write("data", "bytes");
        write("safe", "bytes");
        member.delete(member.get(ResourceType.VOLUME_CLAIMS, "data"));
        member.delete(member.get(ResourceType.VOLUME_CLAIMS, "safe"));
        assertThat(member.paths.claim(VirtualTimeMember.SHOP, "data")).doesNotExist();
        assertThat(read("safe")).isEqualTo("bytes");
        assertThat(member.list(ResourceType.VOLUMES))
                .singleElement()
                .extracting(volume -> volume.content().text("status", "phase"))
                .isEqualTo("Released");
    }

    @Test
    void retainsDataOfClaimInAVolumeGroup() throws IOException {
        member.apply(claim("data", "1Gi", ""));
        write("data", "bytes");
        member.apply(
                """
                {apiVersion: internal.portolan.dev/v1alpha1, kind: VolumeGroup, metadata: {name: db},
                 spec: {claims: [data]}}
                """);
        member.delete(member.get(ResourceType.VOLUME_CLAIMS, "data"));
        assertThat(read("data")).isEqualTo("bytes");
        member.apply(claim("data", "1Gi", ""));
        assertThat(read("data")).isEqualTo("bytes");
    }

    @Test
    void restoresSnapshotIntoNewClaim() throws IOException {
        member.apply(claim("data", "1Gi", ""));
        write("data", "before");
        member.apply(SNAPSHOT);
        write("data", "after");
        StoredObject snapshot = member.get(ResourceType.VOLUME_SNAPSHOTS, "backup");
        assertThat(snapshot.content().at("status", "readyToUse").asBoolean()).isTrue();
        assertThat(snapshot.content().text("status", "restoreSize")).isEqualTo("1Gi");
        member.apply(
                claim(
                        "restored",
                        "1Gi",
                        "dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot,"
                                + " name: backup},"));
        assertThat(read("restored")).isEqualTo("before");
        assertThat(read("data")).isEqualTo("after");
    }

    @Test
    void snapshotReportsErrorUntilItsClaimExists() {
        member.apply(SNAPSHOT);
        assertThat(
                        member.get(ResourceType.VOLUME_SNAPSHOTS, "backup")
                                .content()
                                .text("status", "error", "message"))
                .contains("data");
        member.apply(claim("data", "1Gi", ""));
        assertThat(
                        member.get(ResourceType.VOLUME_SNAPSHOTS, "backup")
                                .content()
                                .at("status", "readyToUse")
                                .asBoolean())
                .isTrue();
    }

    @Test
    void aPodStartsOnlyOnceItsClaimIsBound() {
        member.apply(
                """
                {apiVersion: v1, kind: Pod, metadata: {name: db}, spec: {
                  volumes: [{name: v, persistentVolumeClaim: {claimName: data}}],
                  containers: [{name: main, image: postgres}]}}
                """);
        member.advance(Duration.ofSeconds(10));
        assertThat(PodFields.isRunning(member.get(ResourceType.PODS, "db"))).isFalse();
        member.apply(claim("data", "1Gi", ""));
        member.advance(Duration.ofSeconds(10));
        assertThat(PodFields.isReady(member.get(ResourceType.PODS, "db"))).isTrue();
    }

    private String capacity(String storageClass) {
        return member.list(VolumeController.CAPACITIES).stream()
                .filter(found -> found.content().text("storageClassName").equals(storageClass))
                .findFirst()
                .orElseThrow()
                .content()
                .text("capacity");
    }

    private void write(String claim, String content) throws IOException {
        Files.writeString(
                member.paths.claim(VirtualTimeMember.SHOP, claim).resolve("file"), content);
    }

    private String read(String claim) throws IOException {
        return Files.readString(member.paths.claim(VirtualTimeMember.SHOP, claim).resolve("file"));
    }

    private static String claim(String name, String size, String extraSpec) {
        return """
        {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s}, spec: {%s
          accessModes: [ReadWriteOnce], resources: {requests: {storage: %s}}}}
        """
                .formatted(name, extraSpec, size);
    }

    @Test
    void aPodWaitsForItsRequiredConfiguration() {
        member.apply(
"""
{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: main, image: web,
 envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: extras, optional: true}}]}]}}
""");
        member.advance(Duration.ofSeconds(5));
        assertThat(member.get(ResourceType.PODS, "web").content().text("status", "phase"))
                .isEqualTo("Pending");

        member.apply("{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}");
        assertThat(member.get(ResourceType.PODS, "web").content().text("status", "phase"))
                .isEqualTo("Running");
    }
}
