package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.fixture.FakeCsiDriver;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.SnapshotReport;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.model.volume.WriteGate;
import dev.portolan.replication.agent.GroupClaims;
import dev.portolan.replication.agent.StorageSnapshots;
import dev.portolan.replication.agent.VolumeAgent;
import dev.portolan.replication.generation.GenerationStore;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Tests the volume agent's CSI snapshots against a real API server and a fake driver. */
@Timeout(180)
@Execution(ExecutionMode.SAME_THREAD)
@Tag("long")
class CsiSnapshotsIT {
    private static final List<String> CLAIMS = List.of("data", "log");
    private static final ConditionFactory SOON =
            Awaitility.await().atMost(Duration.ofSeconds(40)).pollInterval(Duration.ofMillis(50));

    private static final StorageSnapshots.Deadline PATIENT =
            new StorageSnapshots.Deadline() {
                @Override
                public void check(String waitingFor) {}

                @Override
                public void await(Supplier<Optional<String>> step) {
                    SOON.until(step::get, Optional::isEmpty);
                }
            };

    @TempDir static Path home;
    private static CsiMember member;

    /** The name of this test's namespace, driver and classes. */
    private final String name = "t" + UUID.randomUUID().toString().substring(0, 8);

    private final Namespace namespace = new Namespace(name);
    private final GroupClaims group =
            new GroupClaims(new GroupName(namespace, "db", "default"), CLAIMS);
    private final String claims = "/api/v1/namespaces/" + name + "/persistentvolumeclaims";
    private final String pods = "/api/v1/namespaces/" + name + "/pods";
    private final String snapshots =
            "/apis/snapshot.storage.k8s.io/v1/namespaces/" + name + "/volumesnapshots";
    private final String groupSnapshots =
            "/apis/groupsnapshot.storage.k8s.io/v1beta2/namespaces/"
                    + name
                    + "/volumegroupsnapshots";
    private Optional<VolumeAgent> agent = Optional.empty();

    @BeforeAll
    static void start() throws Exception {
        member = new CsiMember(home);
        member.start();
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @BeforeEach
    void createApplication() throws Exception {
        member.apply(
                """
                ---
                {apiVersion: v1, kind: Namespace, metadata: {name: %1$s}}
                ---
                {apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: %1$s}}
                ---
                {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: %1$s}, provisioner: %1$s}
                ---
                apiVersion: internal.portolan.dev/v1alpha1
                kind: VolumeGroup
                metadata: {name: db-default, namespace: %1$s}
                spec: {group: %1$s/db/default, role: Primary, claims: [data, log], epoch: 1, term: 1, intervalSeconds: 600,
                       lease: {epoch: 1, version: 1, primary: fra, seconds: 600}}
                """
                                .formatted(name)
                        + FakeCsiDriver.snapshotClass(name, name)
                        + volume("data")
                        + claim("data")
                        + volume("log")
                        + claim("log"));
        SOON.until(() -> CLAIMS.stream().allMatch(it -> member.mounted(namespace, it).isPresent()));
        CLAIMS.forEach(claim -> overwrite(claim, claim + " before"));
    }

    @AfterEach
    void endProtection() {
        agent.ifPresent(VolumeAgent::close);
        member.send("DELETE", CsiMember.groupPath(name), Document.empty());
        SOON.alias("the garbage collector leaves nothing")
                .until(() -> temporaryObjects().isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"VolumeSnapshot", "VolumeGroupSnapshot"})
    void storesTheContentAndTimeOfTheCut(SnapshotReport.Source source) throws Exception {
        if (source == SnapshotReport.Source.VolumeGroupSnapshot) {
            member.apply(
                    "---\n{apiVersion: groupsnapshot.storage.k8s.io/v1beta2, kind: VolumeGroupSnapshotClass, metadata: {name: %1$s}, driver: %1$s, deletionPolicy: Delete}"
                            .formatted(name));
        }
        member.driver.uploading.add(name);
        Instant start = Instant.now();
        startAgent();

        // This write starts before the cut, and so must wait for it, but not for the upload.
        SOON.until(() -> !temporaryObjects().isEmpty());
        Instant written = Instant.now();
        CLAIMS.forEach(claim -> write(claim, "after"));
        member.driver.uploading.remove(name);

        assertThat(awaitReport()).isEqualTo(new SnapshotReport(source, false, ""));
        SOON.until(() -> status().cutTime().isPresent() && temporaryObjects().isEmpty());
        assertThat(status().cutTime().orElseThrow()).isBetween(start, written);
        SOON.untilAsserted(() ->
                assertThat(member.list(claims)).hasSize(2).allMatch(it -> it.labels().isEmpty()));
        assertThat(stored()).containsExactly("data before", "log before");
    }

    @Test
    void freezesAndSaysWhyIfTheStorageFails() throws Exception {
        member.driver.failing.add(name);
        member.patchGroup(
                name, "{\"intervalSeconds\": 9, \"mover\": {\"snapshotMethod\": \"CSI\"}}");
        startAgent();

        SnapshotReport report = awaitReport();

        assertThat(report.fallback()).isTrue();
        assertThat(report.reason()).contains("timed out after 9 s", "to be cut: the pool is full");
        SOON.until(() -> status().cutTime().isPresent() && temporaryObjects().isEmpty());
        assertThat(stored()).containsExactly("data before", "log before");
    }

    @Test
    void aPodThatStopsDuringARoundIsNoFailureOfTheStorage() {
        member.driver.failing.add(name);
        startAgent();
        SOON.until(() -> !temporaryObjects().isEmpty());

        member.stopped.add(namespace);

        assertThat(awaitReport().fallback()).as("a failure under the method Auto").isFalse();
    }

    @Test
    void aStepDownEndsThePauseAtOnce() {
        member.driver.failing.add(name);
        startAgent();
        SOON.until(() -> !temporaryObjects().isEmpty());

        member.patchGroup(name, "{\"role\": \"Secondary\"}");

        // The pause would last 10 s.
        SOON.atMost(Duration.ofSeconds(7)).until(() -> status().stepDown().isPresent());
        SOON.until(() -> temporaryObjects().isEmpty());
    }

    @Test
    void aStepDownDoesNotWaitForAnUploadAndKeepsTheLastWrite() throws Exception {
        member.driver.uploading.add(name);
        startAgent();
        SOON.until(() -> !temporaryObjects().isEmpty());
        write("log", "last");

        member.patchGroup(name, "{\"role\": \"Secondary\"}");

        SOON.until(() -> status().stepDown().isPresent() && temporaryObjects().isEmpty());
        assertThat(stored()).containsExactly("data before", "last");
    }

    @Test
    void deletesTheLeftoversOfACrashButNoClaimThatATenantHasLabelled() {
        cutRound().mount(PATIENT);
        Document labels =
                Document.empty()
                        .edit(root ->
                                root.withObject("/metadata")
                                        .set(
                                                "labels",
                                                member.list(pods)
                                                        .getFirst()
                                                        .at("metadata", "labels")));
        member.send("PATCH", claims + "/data", labels);
        member.patchGroup(name, "{\"intervalSeconds\": 59}");

        startAgent();

        SOON.until(() -> temporaryObjects().isEmpty());
        assertThat(member.get(claims + "/data").has("metadata", "deletionTimestamp")).isFalse();
        assertThat(awaitReport().reason()).contains("less than a minute");
    }

    @Test
    void refusesASnapshotThatATenantHasReplaced() {
        StorageSnapshots.Round round = cutRound();
        Document original = member.list(snapshots).getFirst();
        member.send("DELETE", snapshots + "/" + original.name(), Document.empty());
        member.send(
                "POST",
                snapshots,
                original.edit(root -> root.withObject("/metadata").remove("resourceVersion")));

        assertThatThrownBy(() -> round.mount(PATIENT))
                .hasMessageContaining(original.name() + " was deleted or replaced");
    }

    @Test
    void refusesACloneThatIsBoundToAnotherVolume() throws Exception {
        member.driver.unprovisioned.add(name);
        StorageSnapshots.Round round = cutRound();
        // The binder gives a pending claim any available volume of its class.
        member.apply(volume("other-1") + volume("other-2"));

        assertThatThrownBy(() -> round.mount(PATIENT))
                .hasMessageContaining("was not provisioned for it");
        assertThat(member.list(pods)).isEmpty();
    }

    @Test
    void discardsWhatItReadIfTheHolderPodHasGone() {
        StorageSnapshots.Round round = cutRound();
        round.mount(PATIENT);
        member.send("DELETE", pods + "/" + member.list(pods).getFirst().name(), Document.empty());

        assertThatThrownBy(round::confirm).hasMessageContaining("was deleted or replaced");
    }

    @Test
    void usesNoClassThatWouldKeepSnapshots() {
        member.send(
                "PATCH",
                "/apis/snapshot.storage.k8s.io/v1/volumesnapshotclasses/" + name,
                Document.parse("{\"deletionPolicy\": \"Retain\"}"));
        startAgent();

        SnapshotReport report = awaitReport();
        assertThat(report.reason()).contains("VolumeSnapshotClass with the deletionPolicy Delete");
        assertThat(report.fallback()).as("a failure under the method Auto").isFalse();
        SOON.until(() -> status().cutTime().isPresent());
    }

    private String volume(String claim) throws IOException {
        String path = "/tmp/" + name + "-" + claim;
        Files.createDirectories(member.driver.onDisk(path));
        return """
        ---
        {apiVersion: v1, kind: PersistentVolume, metadata: {name: %1$s-%2$s},
         spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], storageClassName: %1$s, hostPath: {path: %3$s}}}
        """
                .formatted(name, claim, path);
    }

    private String claim(String claim) {
        return """
        ---
        {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %2$s, namespace: %1$s},
         spec: {resources: {requests: {storage: 1Gi}}, accessModes: [ReadWriteOnce], storageClassName: %1$s, volumeName: %1$s-%2$s}}
        """
                .formatted(name, claim);
    }

    private void startAgent() {
        agent = Optional.of(member.startAgent());
    }

    /** Starts a round without an agent. */
    private StorageSnapshots.Round cutRound() {
        var round = (StorageSnapshots.Round) member.snapshots().offer(group);
        round.prepare(PATIENT);
        round.cut(PATIENT);
        return round;
    }

    private void write(String claim, String content) {
        assertThat(
                        agent.orElseThrow()
                                .gate()
                                .tryWrite(namespace, claim, _ -> overwrite(claim, content)))
                .isInstanceOf(WriteGate.Permitted.class);
    }

    private void overwrite(String claim, String content) {
        try {
            Files.writeString(
                    member.driver.onDisk("/tmp/" + name + "-" + claim + "/file"), content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the agent, and returns the content of each claim in its newest generation. */
    private List<String> stored() throws IOException {
        agent.orElseThrow().close();
        var store =
                GenerationStore.open(
                        group.name(), member.agentDirectory.resolve(name + "_db_default"));
        Path data = Files.createTempDirectory(home, "");
        Path log = Files.createTempDirectory(home, "");
        store.restore(store.newest().orElseThrow(), Map.of("data", data, "log", log));
        return List.of(
                Files.readString(data.resolve("file")), Files.readString(log.resolve("file")));
    }

    private VolumeGroupStatus status() {
        return VolumeGroup.read(member.get(CsiMember.groupPath(name))).status();
    }

    private SnapshotReport awaitReport() {
        return SOON.until(() -> status().host().snapshots(), Optional::isPresent).orElseThrow();
    }

    private List<String> temporaryObjects() {
        return Stream.of(groupSnapshots, snapshots, claims, pods)
                .flatMap(path -> member.list(path).stream())
                .map(Document::name)
                .filter(object -> !CLAIMS.contains(object))
                .toList();
    }
}
