package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.placement.PodRefusal;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Makes an operator's mistakes on a protected Deployment in real clusters. None may cost its data.
 * The class takes about half an hour.
 */
@EndToEnd
@Tag("long")
class VolumeMistakesIT {
    private static final String CLAIM =
            """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: NAME}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 16Mi}}}
            """;

    static final String APPLICATION =
            CLAIM
                    + """
                    ---
                    apiVersion: portolan.dev/v1alpha1
                    kind: ProtectedApplication
                    metadata: {name: NAME}
                    spec:
                      policy: mistakes
                      workload: {apiVersion: apps/v1, kind: Deployment, name: NAME}
                      preferredMember: gamma
                    ---
                    apiVersion: portolan.dev/v1alpha1
                    kind: PlacementPolicy
                    metadata: {name: NAME}
                    spec:
                      resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: NAME}]
                      clusterAffinity: {clusterNames: [alpha, gamma]}
                      replicas: {mode: Divide, division: Pack}
                    ---
                    apiVersion: apps/v1
                    kind: Deployment
                    metadata: {name: NAME}
                    spec:
                      selector: {matchLabels: {app: NAME}}
                      template:
                        metadata: {labels: {app: NAME}}
                        spec:
                          terminationGracePeriodSeconds: 1
                          containers: [{name: main, image: "busybox:1", command: [sleep, "9999"], volumeMounts: [{name: data, mountPath: /data}]}]
                          volumes: [{name: data, persistentVolumeClaim: {claimName: NAME}}]
                    """;

    private final LabFederation federation;
    private TestNamespace namespace;
    private String application = "files";

    VolumeMistakesIT(LabFederation federation) {
        this.federation = federation;
    }

    @BeforeAll
    void installAgents() {
        federation.installVolumeAgents();
        federation
                .control()
                .apply(
                        """
                        apiVersion: portolan.dev/v1alpha1
                        kind: ReplicationPolicy
                        metadata: {name: mistakes}
                        spec: {rpo: 9s, fencing: {leaseTtl: 15s}}
                        """);
    }

    @AfterAll
    void removeAgents() {
        federation.control().run("delete", "replicationpolicy/mistakes");
        try {
            assertThat(federation.join("gamma", "--volumes=false").err())
                    .contains("gamma holds:", "--destroy-copies");
        } finally {
            federation.removeVolumeAgents();
        }
        for (String member : LabFederation.MEMBERS) {
            assertThat(federation.lab("exec", member, "ls", "-A", "/var/lib/portolan-volumes"))
                    .isEmpty();
        }
        federation.awaitHealthy();
    }

    @BeforeEach
    void protectAFile() {
        namespace = TestNamespace.create(federation, "mistakes");
        protect("files");
        inPod("echo precious >/data/file");
        awaitCopyOfNow();
    }

    @AfterEach
    void removeApplication() {
        namespace.delete();
    }

    @Test
    void aPrunedClaimComesBackWithItsContentAndHistoryOnAnotherNode() {
        String node = gamma().field("pods", "{.items[0].spec.nodeName}");
        String oldest = status("restorePoints.default[-1].time");
        gamma().run("cordon", node);
        try {
            assertThat(namespace.control().attempt("delete", "pvc/files").err())
                    .contains("claim files holds the data of ProtectedApplication files");
            eventually(() ->
                    assertThat(status("phase") + " " + status("reason"))
                            .matches("Degraded .* is being deleted"));
            gamma().run("delete", "pods", "--all");
            eventually(() ->
                    assertThat(status("phase") + " " + status("reason"))
                            .matches("Unavailable .* was deleted"));

            namespace.control().apply(CLAIM.replace("NAME", "files"));

            awaitContent("precious");
            assertThat(gamma().field("pods", "{.items[0].spec.nodeName}")).isNotEqualTo(node);
            assertThat(status("lastRecovery.type")).isEqualTo("Restore");
            eventually(() ->
                    assertThat(
                                    gamma().field(
                                                    "volumegroup/files-default",
                                                    "{.status.retained.points[-1].time}"))
                            .isEqualTo(oldest));
        } finally {
            gamma().run("uncordon", node);
        }
    }

    @Test
    void aNamespaceThatIsDeletedInThePrimaryComesBackWithItsContent() {
        gamma().run("delete", "namespace", namespace.name());

        awaitContent("precious");
    }

    @Test
    void deletedFilesAreRestoredFromThePinnedSnapshotBesideAHugeSparseFile() {
        inPod("truncate -s 30G /data/disk.img; head -c 100000 /dev/urandom >/data/more");
        awaitCopyOfNow();
        inPod("rm -rf /data/*");
        String message = "conditions[?(@.type=='DataIntact')].message";
        eventually(() -> assertThat(status(message)).contains("--as-of "));
        for (int i = 0; i < 3; i++) {
            awaitCopyOfNow();
        }

        dr("restore", "files", "--as-of", status(message).replaceFirst(".*--as-of ", ""), "--yes");

        awaitContent("precious");
        assertThat(inPod("stat -c '%s %b' /data/disk.img")).isEqualTo((30L << 30) + " 0");
    }

    @Test
    void aDeletedNamespaceLeavesSnapshotsThatANewApplicationRestoresUntilTheyArePurged() {
        namespace.delete();
        eventually(() ->
                assertThat(dr("retained"))
                        .containsPattern("files +default +alpha")
                        .containsPattern("files +default +gamma"));
        eventually(() ->
                assertThat(
                                namespace.inMembers(
                                        "get", "namespace", namespace.name(), "--ignore-not-found"))
                        .isEmpty());
        federation.control().run("create", "namespace", namespace.name());
        protect("successor");

        dr("restore", "successor", "--retained-from", "files", "--latest", "--yes");
        awaitContent("precious");

        dr("purge", "files", "--yes");
        for (String member : List.of("alpha", "gamma")) {
            assertThat(federation.lab("exec", member, "find", "/var/lib/portolan-volumes"))
                    .contains("retained")
                    .doesNotContain(namespace.name() + "_files", namespace.name() + "-files");
        }
    }

    @Test
    void aMoveToAMemberWhoseOldClaimIsTerminatingLeavesTheApplicationRunning() {
        LabKubectl alpha = namespace.member("alpha");
        alpha.apply(
                CLAIM.replace("{name: NAME}", "{name: files, finalizers: [example.org/stuck]}"));
        alpha.run("delete", "pvc/files", "--wait=false");
        try {
            eventually(() -> assertThat(status("phase")).isEqualTo("Degraded"));
            String pod = gamma().field("pods", "{.items[0].metadata.uid}");

            assertThat(attemptMove("relocate", "--to", "alpha"))
                    .contains("on alpha, claim files is being deleted");

            assertThat(gamma().field("pods", "{.items[0].metadata.uid}")).isEqualTo(pod);
        } finally {
            alpha.run(
                    "patch",
                    "pvc/files",
                    "--type=merge",
                    "--patch={\"metadata\": {\"finalizers\": null}}");
        }
    }

    @Test
    void aMoveWhoseTargetCannotRestoreIsRefusedUntilItsOldClaimIsDeleted() {
        dr("relocate", "files", "--to", "alpha", "--yes");
        // A restore cannot empty a volume that is nested this deeply, and gamma's stale claim
        // stays.
        gamma().apply(
                        """
                        apiVersion: v1
                        kind: Pod
                        metadata: {name: nest}
                        spec:
                          restartPolicy: Never
                          containers: [{name: main, image: "busybox:1", command: [mkdir, -p, /data/%s], volumeMounts: [{name: data, mountPath: /data}]}]
                          volumes: [{name: data, persistentVolumeClaim: {claimName: files}}]
                        """
                                .formatted("d/".repeat(300)));
        eventually(() ->
                assertThat(gamma().field("pod/nest", "{.status.phase}")).isEqualTo("Succeeded"));
        gamma().run("delete", "pod/nest");
        LabKubectl alpha = namespace.member("alpha");
        String pod = alpha.field("pods", "{.items[0].metadata.uid}");

        assertThat(attemptMove("failback"))
                .contains("on gamma, a trial restore failed: cannot empty the volume");

        assertThat(alpha.field("pods", "{.items[0].metadata.uid}")).isEqualTo(pod);
        eventually(() -> assertThat(status("phase")).isEqualTo("Degraded"));
        gamma().run("delete", "pvc/files", "--timeout=120s");
        eventually(() -> assertThat(status("phase")).as(status("reason")).isEqualTo("Protected"));
        dr("failback", "files", "--yes");
        awaitContent("precious");
        eventually(() ->
                assertThat(
                                namespace.inMembers(
                                        "get",
                                        "pods,pvc",
                                        "-l",
                                        "portolan.dev/trial-of",
                                        "-o",
                                        "name"))
                        .isEmpty());
    }

    @Test
    void aMoveToAVolumeThatRefusesChownIsRefusedUntilThePolicySkipsOwners() {
        String bindfs = ExternalPrograms.require("bindfs").toString();
        LabKubectl alpha = namespace.member("alpha");
        dr("relocate", "files", "--to", "alpha", "--yes");
        String path =
                alpha.field(
                        "pv/" + alpha.field("pvc/files", "{.spec.volumeName}"),
                        "{.spec.hostPath.path}");
        dr("failback", "files", "--yes");
        eventually(() -> assertThat(alpha.run("get", "pods", "-o", "name")).isEmpty());
        federation.lab("exec", "alpha", bindfs, "--chown-deny", "-o", "nonempty", path, path);
        try {
            assertThat(attemptMove("relocate", "--to", "alpha"))
                    .contains("on alpha, a trial restore failed", "set skipOwners");
            assertThat(status("epoch")).isEqualTo("3");

            setSkipOwners(true);
            eventually(
                    () -> assertThat(status("phase")).as(status("reason")).isEqualTo("Protected"));
            dr("relocate", "files", "--to", "alpha", "--yes");
            eventually(() ->
                    assertThat(alpha.exec("deployment/files", "cat /data/file"))
                            .isEqualTo("precious"));
        } finally {
            setSkipOwners(false);
            federation.lab("exec", "alpha", "umount", "--lazy", path);
        }
    }

    private void setSkipOwners(boolean skip) {
        federation
                .control()
                .run(
                        "patch",
                        "replicationpolicy/mistakes",
                        "--type=merge",
                        "--patch={\"spec\": {\"skipOwners\": " + skip + "}}");
    }

    @Test
    void aReplicaWhoseNodesAreCordonedDegradesTheApplicationAndRefusesAMove() {
        String replica = status("replicas[0].member");
        LabKubectl member = federation.member(replica);
        String epoch = status("epoch");
        member.run("cordon", "--selector=kubernetes.io/os");
        try {
            eventually(() ->
                    assertThat(status("phase") + ": " + status("reason"))
                            .startsWith("Degraded")
                            .contains("cordoned"));

            assertThat(attemptMove("relocate", "--to", replica))
                    .contains("InvalidTarget", "cordoned");
            assertThat(attemptMove("failover", "--to", replica))
                    .contains("InvalidTarget", "cordoned");
        } finally {
            member.run("uncordon", "--selector=kubernetes.io/os");
        }
        eventually(() -> assertThat(status("phase")).isEqualTo("Protected"));
        assertThat(status("epoch")).isEqualTo(epoch);
    }

    /** The target waits three minutes for a pod, and then five before it is tried again. */
    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aMoveWhoseTargetStartsNoPodReturnsWithoutLoss() {
        LabKubectl alpha = namespace.member("alpha");
        // The trial passes, because its pod has a deadline, which this quota does not count.
        alpha.apply(
                """
                apiVersion: v1
                kind: ResourceQuota
                metadata: {name: no-pods}
                spec: {hard: {pods: "0"}, scopes: [NotTerminating]}
                """);
        inPod("echo later >/data/file");

        assertThat(attemptMove("relocate", "--to", "alpha"))
                .contains("was reversed, because alpha cannot start", "nothing is lost");

        eventually(() -> assertThat(inPod("cat /data/file")).isEqualTo("later"));
        eventually(() ->
                assertThat(status("phase") + ": " + status("reason"))
                        .startsWith("Degraded")
                        .contains("alpha refuses its pods", "no-pods"));
        alpha.run("delete", "resourcequota/no-pods");
        eventually(
                PodRefusal.RETRY_DELAY,
                () -> assertThat(status("phase")).as(status("reason")).isEqualTo("Protected"));
    }

    @Test
    void theChartRefusesToRemoveAnAgentThatHoldsVolumes() {
        CommandResult upgrade =
                federation.helm(
                        "gamma",
                        "template",
                        HelmRelease.chart("portolan-agent"),
                        "--dry-run=server",
                        "--api-versions=internal.portolan.dev/v1alpha1/VolumeGroup",
                        "--namespace=portolan-system",
                        "--set=member=gamma,federation=f,controlNodes={https://c:8443},volumes=false");

        assertThat(upgrade.exitCode()).isNotZero();
        assertThat(upgrade.err()).contains("holds the protected volumes of " + namespace.name());
    }

    @Test
    void aRotatedKeyIsRefusedAndThePodKeepsRunning(@TempDir Path directory) throws IOException {
        var secret =
                new SecretData(
                        federation
                                .member("gamma")
                                .in("portolan-system")
                                .get("secret/portolan-volumes"));
        Path stolen =
                Files.writeString(
                        directory.resolve("stolen.pem"),
                        secret.value("tls.crt").orElseThrow()
                                + secret.value("tls.key").orElseThrow());
        String pod =
                "{.items[0].metadata.uid} {.items[0].status.containerStatuses[0].restartCount}";
        String before = gamma().field("pods", pod);
        assertThat(witnessKeepsConnectionOf(stolen)).isTrue();

        assertThat(federation.join("gamma", "--rotate-volume-key").success())
                .contains("revoked the earlier volume certificates");

        eventually(() -> assertThat(witnessKeepsConnectionOf(stolen)).isFalse());
        awaitCopyOfNow();
        assertThat(gamma().field("pods", pod)).isEqualTo(before);
    }

    private boolean witnessKeepsConnectionOf(Path credentials) {
        String node =
                federation
                        .member("alpha")
                        .field("nodes", "{.items[0].status.addresses[0].address}");
        String client =
                "timeout 4 %s s_client -quiet -cert %s -connect %s:7071 >/dev/null 2>&1; echo $?"
                        .formatted(ExternalPrograms.require("openssl"), credentials, node);
        return federation.lab("shell", "sh", "-c", client).strip().equals("124");
    }

    private String attemptMove(String verb, String... options) {
        List<String> arguments =
                new ArrayList<>(List.of("dr", verb, "files", "-n", namespace.name(), "--yes"));
        arguments.addAll(List.of(options));
        return federation.portolan(arguments.toArray(String[]::new)).out();
    }

    private void protect(String name) {
        application = name;
        namespace.control().apply(APPLICATION.replace("NAME", name));
        eventually(() -> {
            assertThat(status("primary") + " " + status("phase"))
                    .as(status("reason"))
                    .isEqualTo("gamma Protected");
            assertThat(
                            gamma().field(
                                            "pods",
                                            "{.items[*].status.phase}"
                                                    + " {.items[*].spec.initContainers[0].name}"))
                    .isEqualTo("Running portolan-gate");
        });
    }

    private void awaitContent(String content) {
        eventually(
                () -> assertThat(inPod("cat /data/file")).as(status("reason")).isEqualTo(content));
        eventually(() -> assertThat(status("phase")).isEqualTo("Protected"));
    }

    private void awaitCopyOfNow() {
        Instant now = Instant.now();
        eventually(() -> assertThat(Instant.parse(status("replicas[0].cutTime"))).isAfter(now));
    }

    private String inPod(String script) {
        return gamma().exec("deployment/" + application, script);
    }

    private String dr(String... arguments) {
        return federation
                .portolan(
                        Stream.of(
                                        List.of("dr"),
                                        List.of(arguments),
                                        List.of("-n", namespace.name()))
                                .flatMap(List::stream)
                                .toArray(String[]::new))
                .success();
    }

    private String status(String field) {
        return namespace
                .control()
                .field("protectedapplication/" + application, "{.status." + field + "}");
    }

    private LabKubectl gamma() {
        return namespace.member("gamma");
    }
}
