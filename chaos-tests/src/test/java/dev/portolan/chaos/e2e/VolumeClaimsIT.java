package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/** Protects claims as real clusters have them, and runs hooks in real pods. */
@EndToEnd
@Tag("long")
class VolumeClaimsIT {
    private static final String MANIFESTS = "src/test/resources/dev/portolan/chaos/e2e/";

    /** Prints the first lines of both volumes, and the owner and mode of a file and of the root. */
    private static final String DESCRIBE =
            "cat /data/name; head -n 1 /dev/raw; stat -c '%u:%g %a' /data/name /data";

    private final LabFederation federation;
    private final TestNamespace namespace;

    VolumeClaimsIT(LabFederation federation) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "claims");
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
                        metadata: {name: claims}
                        spec:
                          rpo: 15s
                          fencing: {leaseTtl: 15s}
                          autoFailover: {enabled: true, after: 0s}
                          storageClassMap: {fast: slow}
                        """);
    }

    @AfterAll
    void remove() {
        namespace.delete();
        federation.control().run("delete", "replicationpolicy/claims");
        federation.removeVolumeAgents();
        federation.awaitHealthy();
    }

    @Test
    void threePodsMoveWithTheirFilesAndRawDevicesBetweenStorageClasses(@TempDir Path images)
            throws IOException {
        try (var volumes = new LocalVolumes(federation, images)) {
            volumes.add("alpha", "alpha", "fast", 3);
            volumes.add("gamma", "gamma", "slow", 2);
            volumes.add("gamma", "gamma-2", "slow", 2);
            try {
                control().run("apply", "-f", MANIFESTS + "three-pods.yaml");
                awaitProtected("ring", "alpha", 3);
                List<String> original = describePods("alpha");
                assertThat(original.get(2)).startsWith("ring-2\nring-2\n1000:2000 671");
                growAndRelocate(original);
                scaleUpAndDownInGamma();
                failOverToAlpha();
            } finally {
                control().run("delete", "-f", MANIFESTS + "three-pods.yaml", "--timeout=120s");
                namespace.inMembers("delete", "pvc", "-l", "app=ring", "--timeout=120s");
            }
        }
    }

    @Test
    void aDrillStartsThreePodsOnNewLocalVolumes(@TempDir Path images) throws IOException {
        try (var volumes = new LocalVolumes(federation, images)) {
            volumes.add("alpha", "alpha", "fast", 3);
            volumes.add("gamma", "gamma", "slow", 3);
            volumes.add("gamma", "gamma-2", "slow", 3);
            try {
                control().run("apply", "-f", MANIFESTS + "three-pods.yaml");
                awaitProtected("ring", "alpha", 3);
                List<String> original = describePods("alpha");
                awaitCopyOfNow("ring");

                dr("drill", "ring", "--keep", "600");

                LabKubectl gamma = namespace.member("gamma");
                assertThat(
                                gamma.run("get", "pods", "-l", "portolan.dev/drill", "-o", "name")
                                        .lines()
                                        .map(pod -> gamma.exec(pod, DESCRIBE))
                                        .toList())
                        .isEqualTo(original);
            } finally {
                control().run("delete", "-f", MANIFESTS + "three-pods.yaml", "--timeout=120s");
                namespace.inMembers("delete", "pvc", "-l", "app=ring", "--timeout=120s");
            }
            eventually(() ->
                    assertThat(
                                    namespace.inMembers(
                                            "get",
                                            "volumedrills,pvc",
                                            "-l",
                                            "portolan.dev/drill",
                                            "-o",
                                            "name"))
                            .isEmpty());
        }
    }

    private void growAndRelocate(List<String> original) {
        namespace
                .member("alpha")
                .run(
                        "patch",
                        "pvc/data-ring-1",
                        "-p",
                        "{\"spec\": {\"resources\": {\"requests\": {\"storage\": \"24Mi\"}}}}");
        eventually(() ->
                assertThat(
                                namespace
                                        .member("gamma")
                                        .field(
                                                "volumegroup/ring-default.1",
                                                "{.spec.storage[0].size}"))
                        .isEqualTo("25165824"));

        dr("relocate", "ring", "--to", "gamma");
        awaitProtected("ring", "gamma", 3);

        LabKubectl gamma = namespace.member("gamma");
        assertThat(describePods("gamma")).isEqualTo(original);
        assertThat(gamma.field("pods", "{.items[*].spec.nodeName}").split(" "))
                .contains("gamma", "gamma-2");
        assertThat(
                        gamma.field(
                                "pvc/data-ring-1",
                                "{.spec.storageClassName} {.spec.resources.requests.storage}"))
                .isEqualTo("slow 25165824");
    }

    private void scaleUpAndDownInGamma() {
        control().run("scale", "statefulset/ring", "--replicas=4");
        awaitProtected("ring", "gamma", 4);
        control().run("scale", "statefulset/ring", "--replicas=3");
        awaitProtected("ring", "gamma", 3);
    }

    private void failOverToAlpha() {
        for (int pod = 0; pod < 3; pod++) {
            namespace
                    .member("gamma")
                    .exec(
                            "pod/ring-" + pod,
                            "echo moved >>/data/name; echo moved-%d >/dev/raw".formatted(pod));
        }
        List<String> changed = describePods("gamma");
        eventually(() ->
                assertThat(status("ring", "replicas[0].consistency")).isEqualTo("Application"));
        awaitCopyOfNow("ring");
        MemberFault.POWER_CUT.inject(federation, "gamma");
        try {
            eventually(() -> assertThat(describePods("alpha")).isEqualTo(changed));
            assertThat(namespace.member("alpha").exec("pod/ring-1", "ls /data"))
                    .as("the snapshot lies between the hooks")
                    .contains("restored-while-locked", "lost+found");
        } finally {
            MemberFault.POWER_CUT.repair(federation, "gamma");
        }
        awaitProtected("ring", "alpha", 3);
        eventually(() -> assertThat(status("ring", "divergences[*].group").split(" ")).hasSize(3));
    }

    @Test
    void aDeploymentMovesWithItsClaimAndKeepsReplicatingDespiteABadHookOrNoPod() {
        control().run("apply", "-f", MANIFESTS + "one-claim.yaml");
        awaitProtected("files", "alpha", 1);
        eventually(() ->
                assertThat(condition("files", "ApplicationConsistent", "message"))
                        .contains("hooks.before", "exit code 3", "no flush today"));
        assertThat(status("files", "replicas[0].consistency")).isEqualTo("Crash");

        namespace.member("alpha").exec("deployment/files", "echo kept >/data/file");
        control().run("scale", "deployment/files", "--replicas=0");
        eventually(() ->
                assertThat(namespace.member("alpha").run("get", "pods", "-l", "app=files"))
                        .isEmpty());
        eventually(() -> assertThat(status("files", "phase")).isEqualTo("Stopped"));
        awaitCopyOfNow("files");
        control().run("scale", "deployment/files", "--replicas=1");
        awaitProtected("files", "alpha", 1);

        dr("relocate", "files", "--to", "beta");
        awaitProtected("files", "beta", 1);
        assertThat(namespace.member("beta").exec("deployment/files", "cat /data/file"))
                .isEqualTo("kept");
        control().run("delete", "-f", MANIFESTS + "one-claim.yaml", "--timeout=120s");
    }

    /** Waits until every pod runs behind its gate, and each has a copy in one other member. */
    private void awaitProtected(String application, String primary, int pods) {
        eventually(() -> {
            assertThat(
                            status(application, "primary")
                                    + " "
                                    + status(application, "phase")
                                    + " "
                                    + condition(application, "Fenced", "status"))
                    .as(status(application, "reason"))
                    .isEqualTo(primary + " Protected True");
            assertThat(
                            namespace
                                    .member(primary)
                                    .run(
                                            "get",
                                            "pods",
                                            "-l",
                                            "app=" + application,
                                            "-o",
                                            "jsonpath={range .items[*]}{.status.phase}"
                                                    + " {.spec.initContainers[0].name}{'\\n'}{end}")
                                    .lines())
                    .hasSize(pods)
                    .containsOnly("Running portolan-gate");
            assertThat(namespace.member(primary).run("get", "volumegroups", "-o", "name").lines())
                    .filteredOn(name -> name.contains("/" + application))
                    .hasSize(pods);
        });
    }

    private void awaitCopyOfNow(String application) {
        Instant now = Instant.now();
        eventually(() ->
                assertThat(Instant.parse(status(application, "replicas[0].cutTime"))).isAfter(now));
    }

    private List<String> describePods(String member) {
        return IntStream.range(0, 3)
                .mapToObj(pod -> namespace.member(member).exec("pod/ring-" + pod, DESCRIBE))
                .toList();
    }

    private void dr(String verb, String application, String option, String value) {
        federation
                .portolan("dr", verb, application, "-n", namespace.name(), option, value, "--yes")
                .success();
    }

    private String condition(String application, String type, String field) {
        return status(application, "conditions[?(@.type=='%s')].%s".formatted(type, field));
    }

    private String status(String application, String field) {
        return control().field("protectedapplication/" + application, "{.status." + field + "}");
    }

    private LabKubectl control() {
        return namespace.control();
    }
}
