package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ControlState;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Restores backups of the control cluster while real members run newer workloads. Each restored
 * cluster is one node beside the lab's own.
 */
@EndToEnd
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ControlRestoreIT {
    private static final Logger LOG = LoggerFactory.getLogger(ControlRestoreIT.class);
    private static final String DB =
            TestNamespace.withPods(
                    """
                    ---
                    {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: 1, PODS(db),
                      persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}, volumeClaimTemplates: [
                        {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}}]}}
                    """);
    private static final String LATE =
            """
            ---
            {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: late}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}}
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: late}
            spec:
              selector: {matchLabels: {app: late}}
              template:
                metadata: {labels: {app: late}}
                spec:
                  terminationGracePeriodSeconds: 0
                  containers: [{name: main, image: "busybox:1", command: [sleep, "9999"], volumeMounts: [{name: data, mountPath: /data}]}]
                  volumes: [{name: data, persistentVolumeClaim: {claimName: late}}]
            """;

    private final LabFederation lab;
    private final List<Process> restored = new ArrayList<>();
    private TestNamespace namespace;

    /** The control cluster that commands go to. */
    private Path kubeconfig;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    ControlRestoreIT(LabFederation lab) {
        this.lab = lab;
        kubeconfig = lab.controlKubeconfig(1);
    }

    @BeforeEach
    void changeTheFederationBetweenTwoBackups() {
        lab.installVolumeAgents();
        namespace = TestNamespace.create(lab, "restore");
        control()
                .apply(
                        """
                        ---
                        {apiVersion: portolan.dev/v1alpha1, kind: ReplicationPolicy, metadata: {name: mistakes}, spec: {rpo: 15s, fencing: {leaseTtl: 30s}}}
                        """);
        control().apply(VolumeMistakesIT.APPLICATION.replace("NAME", "files"));
        namespace.applyPolicy(
                "beta",
                "clusterAffinity: {clusterNames: [beta]}",
                "apps/v1 StatefulSet",
                "apps/v1 Deployment/late");
        control().apply(DB);
        awaitProtectedOn("gamma");
        portolan("backup", "create", directory + "/old.backup").success();

        control().apply(LATE);
        control().run("scale", "statefulset/db", "--replicas=2");
        failOverTo("alpha");
        awaitPods("app in (db,late)", 3);
        portolan("backup", "create", directory + "/newest.backup").success();
    }

    @AfterEach
    void cleanUp() throws InterruptedException {
        returnToTheLabsNodes();
        portolan("resume").success();
        namespace.delete();
        control().run("delete", "replicationpolicy/mistakes");
        lab.removeVolumeAgents();
        lab.awaitHealthy();
    }

    @Test
    void noRestoreCostsAVolumeOrRestartsAPod() throws Exception {
        List<String> claims = claims();
        aRehearsalChangesNothing();
        anOldBackupKeepsWhatCameLater();
        assertThat(claims()).isEqualTo(claims);
        theNewestBackupStillFailsOver();
        oldDisksPauseAndTakeOver();
        assertThat(claims()).containsAll(claims);
    }

    private void aRehearsalChangesNothing() throws Exception {
        List<String> pods = pods("app");
        restore("old");
        eventually(() ->
                assertThat(portolan("resume", "--dry-run").success())
                        .containsPattern("RollBack +statefulsets.apps \\S+/db +beta")
                        .containsPattern("LeaveAlone +persistentvolumeclaims \\S+/late +beta")
                        .doesNotContainPattern("(Delete|Create) +deployments"));
        assertThat(portolan("resume").err()).contains("sees the live leader");

        assertThat(pods("app")).isEqualTo(pods);
        assertThat(ControlState.read(lab.control().get("controlstate/federation")).isPaused())
                .isFalse();
    }

    private void anOldBackupKeepsWhatCameLater() {
        List<String> pods = pods("app in (files,late)");
        onEachLabNode("stop");
        control().run("annotate", "statefulset/db", "edited=after-the-restore");
        eventually(() ->
                assertThat(control().field("controlstate/federation", "{.status.preview.blockers}"))
                        .isEmpty());
        portolan("resume").success();
        awaitPods("app=db", 1);
        awaitProtectedOn("alpha");
        assertThat(control().field("protectedapplication/files", "{.status.failbackSuspended}"))
                .isEqualTo("gamma");
        // The garbage collector deletes a claim only if it has an owner.
        assertThat(namespace.member("beta").field("pvc/data-db-1", "{.metadata.ownerReferences}"))
                .isEmpty();

        portolan("take-over").success();
        control().run("rollout", "status", "deployment/late", "--timeout=2m");
        assertThat(pods("app in (files,late)")).isEqualTo(pods);
    }

    private void theNewestBackupStillFailsOver() throws Exception {
        stopRestoredNodes();
        restore("newest");
        portolan("resume").success();
        control().run("scale", "statefulset/db", "--replicas=3");
        awaitProtectedOn("alpha");
        awaitPods("app=db", 3);
        portolan("pause").success();
        failOverTo("gamma");
    }

    private void oldDisksPauseAndTakeOver() throws InterruptedException {
        List<String> pods = pods("app");
        returnToTheLabsNodes();
        eventually(() ->
                assertThat(control().field("controlstate/federation", "{.status.stale.cause}"))
                        .isEqualTo("Overtaken"));
        portolan("take-over").success();
        assertThat(control().field("statefulset/db", "{.spec.replicas}")).isEqualTo("3");
        portolan("resume").success();
        awaitProtectedOn("gamma");
        assertThat(pods("app")).isEqualTo(pods);
    }

    private void restore(String backup) throws IOException {
        Path data = directory.resolve(backup);
        Path settings =
                Files.writeString(
                        directory.resolve(backup + ".yaml"),
                        """
                        node: {name: restored, dataDir: "%s"}
                        control: {raft: "127.0.0.1:17443"}
                        api: {listen: "127.0.0.1:18443", pki: "%s/data/pki"}
                        grpc: {listen: "127.0.0.1:18444"}
                        console: {listen: "off"}
                        dns: {listen: "127.0.0.1:0", health: "127.0.0.1:0", ready: "127.0.0.1:0", metrics: "127.0.0.1:0"}
                        """
                                .formatted(data, LabFederation.nodeDirectory(1)));
        lab.portolan(
                        "backup",
                        "restore",
                        data + ".backup",
                        "--accept-lost-revocations",
                        "--config=" + settings)
                .success();
        var daemon =
                new ProcessBuilder(
                        lab.inLabNetwork(
                                LabFederation.ROOT + "/portolan",
                                "daemon",
                                "--config=" + settings));
        daemon.environment().keySet().removeIf(name -> name.startsWith("PORTOLAN_"));
        daemon.environment()
                .putAll(
                        Map.of(
                                "PORTOLAN_BUILD",
                                "never",
                                "PORTOLAN_OPTS",
                                "-XX:TieredStopAtLevel=1"));
        restored.add(
                daemon.redirectErrorStream(true)
                        .redirectOutput(directory.resolve(backup + ".log").toFile())
                        .start());
        kubeconfig = data.resolve("admin.kubeconfig");
        eventually(() ->
                assertThat(control().field("controlstate/federation", "{.status.stale.cause}"))
                        .isEqualTo("Restored"));
    }

    private void stopRestoredNodes() throws InterruptedException {
        for (Process node : restored) {
            node.destroyForcibly().waitFor();
        }
    }

    private void returnToTheLabsNodes() throws InterruptedException {
        stopRestoredNodes();
        onEachLabNode("start");
        kubeconfig = lab.controlKubeconfig(1);
    }

    private void onEachLabNode(String verb) {
        for (int node = 1; node <= lab.controlNodes(); node++) {
            lab.lab(verb, "control-" + node);
        }
    }

    private void failOverTo(String member) {
        portolan("dr", "failover", "files", "-n", namespace.name(), "--to", member, "--yes")
                .success();
        awaitProtectedOn(member);
    }

    private void awaitProtectedOn(String member) {
        eventually(() ->
                assertThat(
                                control()
                                        .field(
                                                "protectedapplication/files",
                                                "{.status.primary} {.status.phase}"
                                                        + " {.status.reason}"))
                        .startsWith(member + " Protected"));
        awaitPods("app=files", 1);
    }

    private void awaitPods(String selector, int count) {
        eventually(() ->
                assertThat(pods(selector)).hasSize(count).allMatch(pod -> pod.contains("Running")));
    }

    private List<String> pods(String selector) {
        return namespace.inMembers(
                "get",
                "pods",
                "-l",
                selector,
                "--no-headers",
                "-o=custom-columns=:metadata.name,:metadata.uid,:metadata.deletionTimestamp,:status.phase,:status.containerStatuses[0].restartCount");
    }

    private List<String> claims() {
        return namespace.member("beta").get("pvc").items("items").stream()
                .map(claim ->
                        claim.at("/spec/volumeName").asText()
                                + claim.at("/metadata/deletionTimestamp").asText())
                .toList();
    }

    private LabKubectl control() {
        return lab.kubectl(kubeconfig).in(namespace.name());
    }

    private CommandResult portolan(String... arguments) {
        CommandResult result =
                lab.portolan(
                        Stream.concat(Stream.of(arguments), Stream.of("--kubeconfig=" + kubeconfig))
                                .toArray(String[]::new));
        LOG.info("portolan {}\n{}{}", String.join(" ", arguments), result.out(), result.err());
        return result;
    }
}
