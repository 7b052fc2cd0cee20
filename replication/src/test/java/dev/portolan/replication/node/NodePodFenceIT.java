package dev.portolan.replication.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.agent.GroupClaims;
import dev.portolan.replication.agent.PodFence;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Tests the fence with the real gate and watchdog. {@code VolumeFailoverIT} adds the kubelet and
 * real cgroups.
 */
@EnabledOnOs(OS.LINUX)
@Timeout(60)
class NodePodFenceIT {
    private static final int KILLED = 128 + 9;
    private static final Namespace SHOP = Namespace.of("shop");
    private static final GroupClaims DATA =
            new GroupClaims(new GroupName(SHOP, "db", "data"), List.of("data"));
    private static final GroupClaims LOGS =
            new GroupClaims(new GroupName(SHOP, "db", "logs"), List.of("logs"));
    private static final Supplier<PodFence.Allowance> LONG_LEASE = remaining(Duration.ofHours(1));
    private static final Supplier<PodFence.Allowance> SHORT_LEASE =
            remaining(Duration.ofMillis(100));

    /**
     * Several ticks of the watchdog, in which a process that must survive would have been killed.
     */
    private static final Duration GRACE = Duration.ofMillis(400);

    @TempDir private static Path buildDirectory;
    @TempDir private Path directory;
    private FakeNode node;
    private NodePodFence fence;

    @BeforeAll
    static void compile() throws IOException, InterruptedException {
        Process compiler =
                new ProcessBuilder(
                                ExternalPrograms.require("gcc").toString(),
                                "-Wall",
                                "-Werror",
                                "-o",
                                buildDirectory + "/fence",
                                "src/main/c/fence.c")
                        .redirectErrorStream(true)
                        .start();
        String output = String.join("\n", compiler.inputReader().lines().toList());
        assertThat(compiler.waitFor()).as(output).isZero();
    }

    @BeforeEach
    void startAgent() {
        node = new FakeNode(directory, buildDirectory.resolve("fence"));
        node.groups.add(DATA);
        node.addPod("db-0", /* gated= */ true, "data", "logs");
        fence = node.startAgent();
    }

    @AfterEach
    void stopProcesses() throws IOException {
        node.close();
    }

    @Test
    void aGateOpensOnlyWithTimeLeftOnTheLease() throws Exception {
        Process gate = node.startGate("db-0");
        fence.extend(DATA, LONG_LEASE);
        fence.admit(DATA, remaining(Duration.ZERO));
        assertThat(gate.waitFor(GRACE)).isFalse();
        assertThat(fence.inspect(DATA)).isEqualTo(new PodFence.Pods(true, true, true, false, ""));

        fence.admit(DATA, LONG_LEASE);
        assertThat(gate.waitFor()).isZero();
    }

    @Test
    void aTerminatedGateDoesNotLetItsPodStart() throws Exception {
        Process gate = node.startGate("db-0");
        gate.destroy();
        assertThat(gate.waitFor()).isNotZero();
    }

    @Test
    void aDrillsPodWaitsUntilItCannotReachTheApiServerOrTheTimeIsUp() throws Exception {
        Process waiting;
        try (var apiServer = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
            waiting = awaitIsolation(apiServer, 50);
            Process impatient = awaitIsolation(apiServer, 2);
            assertThat(impatient.waitFor()).isZero();
            assertThat(impatient.inputReader().readLine()).startsWith("not isolated");
            assertThat(waiting.isAlive()).isTrue();
        }
        assertThat(waiting.waitFor()).isZero();
        assertThat(waiting.inputReader().readLine()).startsWith("isolated");
    }

    private static Process awaitIsolation(ServerSocket apiServer, int seconds) throws IOException {
        var command =
                new ProcessBuilder(
                        buildDirectory + "/fence", "await-isolation", Integer.toString(seconds));
        command.environment()
                .put("KUBERNETES_SERVICE_HOST", apiServer.getInetAddress().getHostAddress());
        command.environment()
                .put("KUBERNETES_SERVICE_PORT", Integer.toString(apiServer.getLocalPort()));
        return command.start();
    }

    @Test
    void aPodOfTwoGroupsNeedsBothAndAStopRevokesAnAdmission() throws Exception {
        node.groups.add(LOGS);
        Process gate = node.startGate("db-0");
        fence.admit(DATA, LONG_LEASE);
        fence.stop(DATA);
        fence.admit(LOGS, LONG_LEASE);
        assertThat(gate.waitFor(GRACE)).isFalse();

        fence.admit(DATA, LONG_LEASE);
        assertThat(gate.waitFor()).isZero();
    }

    @Test
    void aStopFailsWithARemedyWhileAProcessOutlivesItsKill() throws Exception {
        Process application = node.startApplication("db-0");
        fence.extend(DATA, LONG_LEASE);
        // The watchdog counts process 1 without signalling it, so it stays like one in a hung
        // mount.
        Path members = Files.writeString(node.cgroup("db-0").resolve("cgroup.procs"), "1\n");

        assertThatThrownBy(() -> fence.stop(DATA))
                .hasMessageContainingAll("did not end", "restart the node", "mount it again");
        assertThat(application.waitFor()).isEqualTo(KILLED);

        Files.writeString(members, "");
        fence.stop(DATA);
    }

    @Test
    void theWatchdogKillsOnlyTheGroupsPodsWhenNobodyExtendsTheLease() throws Exception {
        node.addPod("other", /* gated= */ true, "elsewhere");
        Process other = node.startApplication("other");
        Process database = node.startApplication("db-0");
        fence.extend(DATA, LONG_LEASE);
        assertThat(database.waitFor(GRACE)).isFalse();

        fence.extend(DATA, SHORT_LEASE);
        assertThat(database.waitFor()).isEqualTo(KILLED);
        assertThat(other.waitFor(GRACE)).isFalse();
    }

    @Test
    void aKilledPodStaysFrozenUntilTheRuntimeHasStoppedItsSandbox() throws Exception {
        String sandbox = node.addSandbox("db-0");
        Process database = node.startApplication("db-0");
        Path freeze = freezerOf("db-0");
        fence.extend(DATA, SHORT_LEASE);
        assertThat(database.waitFor()).isEqualTo(KILLED);
        Thread.sleep(GRACE);

        assertThat(node.startApplication("db-0").waitFor(Duration.ofSeconds(5)))
                .as("a container that the kubelet restarts is killed")
                .isTrue();
        node.killWatchdog();
        fence.freeze(DATA).close();
        assertThat(freeze).as("after a snapshot").hasContent("1");
        fence.extend(DATA, LONG_LEASE);

        Path socket = directory.resolve("cri");
        KilledSandboxes sandboxes = node.killedSandboxes(socket);
        await().untilAsserted(() ->
                assertThatThrownBy(sandboxes::poll).hasMessageContaining("stays frozen"));
        try (var runtime = new FakeRuntime(socket)) {
            runtime.refusal = "busy";
            assertThatThrownBy(sandboxes::poll).rootCause().hasMessageContaining("busy");
            assertThat(fence.inspect(DATA).idle()).isFalse();

            runtime.refusal = "";
            sandboxes.poll();
            assertThat(runtime.stopped).containsExactly(sandbox);
        }
        await().untilAsserted(() -> assertThat(freeze).hasContent("0"));
        assertThat(fence.inspect(DATA).idle()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"crio-%s.scope", "crio-conmon-%s.scope"})
    void aSandboxInAScopeOfSystemdIsRecordedBeforeItsProcessesAreKilled(String scope)
            throws Exception {
        String sandbox = "5a".repeat(32);
        Process process = node.startIn("db-0", scope.formatted(sandbox));
        Path freeze = freezerOf("db-0");
        fence.extend(DATA, SHORT_LEASE);
        assertThat(process.waitFor()).isEqualTo(KILLED);
        Thread.sleep(GRACE);

        Path recorded = node.cgroup("db-0").resolve("crio-" + sandbox);
        assertThat(recorded).isDirectory();
        assertThat(freeze).hasContent("1");

        // The agent does this once the sandbox has stopped. In cgroup v1, the empty scope stays.
        Files.delete(recorded);
        await().untilAsserted(() -> assertThat(freeze).hasContent("0"));
    }

    @Test
    void aDeadPodMayReturnToItsGateWhileAnotherStillHasItsSandbox() throws Exception {
        node.addPod("db-1", /* gated= */ true, "data");
        node.addSandbox("db-1");
        Process database = node.startApplication("db-0");
        fence.extend(DATA, SHORT_LEASE);
        assertThat(database.waitFor()).isEqualTo(KILLED);
        Thread.sleep(GRACE);

        assertThat(node.startGate("db-0").waitFor(GRACE)).isFalse();
    }

    @Test
    void aSandboxWithoutProcessesHasItsClaimsMountedAndMayWrite() throws Exception {
        bindDataTo(
                "{\"claimRef\": {\"uid\": \"own\"}, \"hostPath\": {\"path\": \"/data\", \"type\":"
                        + " \"Directory\"}}");
        node.addSandbox("db-0");

        assertThat(fence.inspect(DATA).idle()).isFalse();
        assertThat(node.mounts().directory(SHOP, "data")).contains(Path.of("/data"));
    }

    @Test
    void aRestartedAgentKeepsPodsArmedWithoutTheApiServerAndRestartsTheWatchdog() throws Exception {
        Process database = node.startApplication("db-0");
        fence.extend(DATA, LONG_LEASE);
        node.killWatchdog();
        node.listed = false;

        node.startAgent().extend(DATA, SHORT_LEASE);
        assertThat(database.waitFor()).isEqualTo(KILLED);
    }

    @Test
    void aNewWatchdogEndsTheOldOneAndTakesOverItsPods() throws Exception {
        Process database = node.startApplication("db-0");
        fence.extend(DATA, LONG_LEASE);

        ProcessHandle former = node.replaceWatchdog();

        await().until(() -> !Files.exists(Path.of("/proc/" + former.pid() + "/cwd")));
        assertThat(database.isAlive()).isTrue();
        fence.extend(DATA, SHORT_LEASE);
        assertThat(database.waitFor()).isEqualTo(KILLED);
    }

    @Test
    void aWatchdogThatIsReplacedWhileItWaitsForItsPredecessorEnds() throws Exception {
        Process database = node.startApplication("db-0");
        fence.extend(DATA, SHORT_LEASE);
        assertThat(database.waitFor()).isEqualTo(KILLED);
        ProcessHandle stuck = node.watchdog();
        try {
            assertThat(
                            new ProcessBuilder(
                                            ExternalPrograms.require("bash").toString(),
                                            "-c",
                                            "kill -STOP " + stuck.pid())
                                    .start()
                                    .waitFor())
                    .isZero();
            node.replaceWatchdog();

            ProcessHandle waiting = node.replaceWatchdog();

            await().until(() -> !Files.exists(Path.of("/proc/" + waiting.pid() + "/cwd")));
        } finally {
            stuck.destroyForcibly();
        }
    }

    @ParameterizedTest
    @CsvSource({"absent, cannot open", "disk, cannot find a watchdog at"})
    void aHardwareWatchdogThatDoesNotWorkIsReportedAndHarmsNothing(
            String name, String reason, @TempDir Path devices) throws Exception {
        Path disk = Files.writeString(devices.resolve("disk"), "data");
        Process database = node.startApplication("db-0");
        fence.extend(DATA, LONG_LEASE);

        node.replaceWatchdog(Map.of("WATCHDOG_DEVICE", devices.resolve(name).toString()));

        await().untilAsserted(() ->
                assertThat(fence.deviceFailure().orElse(""))
                        .startsWith(reason + " " + devices.resolve(name)));
        assertThat(database.waitFor(GRACE)).isFalse();
        assertThat(fence.inspect(DATA).unguarded()).as("an obstacle to restores").isEmpty();
        fence.release(DATA);
        await().until(() -> fence.deviceFailure().isEmpty());
        assertThat(disk).hasContent("data");
    }

    @Test
    void aRestartedAgentThawsWhatItsPredecessorFroze() throws Exception {
        node.startApplication("db-0");
        Path freeze = node.cgroup("db-0").resolve("cgroup.freeze");
        Files.writeString(node.cgroup("db-0").resolve("cgroup.events"), "frozen 1\n");
        var _ = fence.freeze(DATA);
        fence.freeze(LOGS).close();
        fence.extend(DATA, LONG_LEASE);
        assertThat(freeze).hasContent("1");

        node.startAgent().extend(DATA, LONG_LEASE);
        assertThat(freeze).hasContent("0");
    }

    @Test
    void theWatchdogFreezesPodsAtTheRpoAndOnlyAnExtensionThawsThem() throws Exception {
        node.groups.add(LOGS);
        Process database = node.startApplication("db-0");
        Path freeze = freezerOf("db-0");

        fence.extend(DATA, writesFor(Duration.ofMillis(100)));
        await().untilAsserted(() -> assertThat(freeze).hasContent("1"));

        node.killWatchdog();
        fence.freeze(DATA).close();
        assertThat(freeze).as("after a snapshot").hasContent("1");
        node.startAgent().extend(LOGS, LONG_LEASE);
        assertThat(freeze).as("for another group").hasContent("1");
        await().untilAsserted(() -> {
            fence.extend(DATA, writesFor(Duration.ofHours(1)));
            assertThat(freeze).hasContent("0");
        });
        assertThat(database.isAlive()).isTrue();
    }

    @Test
    void aPodThatWaitsAtItsGateIsNotFrozen() throws Exception {
        Process gate = node.startGate("db-0");
        Path freeze = freezerOf("db-0");

        fence.extend(DATA, writesFor(Duration.ZERO));

        assertThat(gate.waitFor(GRACE)).isFalse();
        assertThat(freeze).hasContent("0");
    }

    @Test
    void anEndedLeaseKillsGatedPodsAtOnceAndFreezesOthersUntilItReturns() throws Exception {
        Process database = node.startApplication("db-0");
        fence.extend(DATA, LONG_LEASE);
        fence.expire(DATA);
        assertThat(database.waitFor()).isEqualTo(KILLED);

        node.addPod("debug", /* gated= */ false, "data");
        Process debug = node.startApplication("debug");
        Path freeze = freezerOf("debug");
        await().untilAsserted(() -> {
            fence.expire(DATA);
            assertThat(freeze).hasContent("1");
        });

        await().untilAsserted(() -> {
            fence.extend(DATA, LONG_LEASE);
            assertThat(freeze).hasContent("0");
        });
        assertThat(debug.isAlive()).isTrue();
    }

    @Test
    void aStopReturnsWhenAlsoPodsWithoutTheGateAreDead() throws Exception {
        node.addPod("debug", /* gated= */ false, "data");
        List<Process> writers =
                List.of(node.startApplication("db-0"), node.startApplication("debug"));
        assertThat(fence.inspect(DATA).unguarded()).startsWith("pod debug uses the claims");

        fence.stop(DATA);
        assertThat(writers).noneMatch(Process::isAlive);
    }

    @Test
    void aReleasedPodOutlivesItsLease() throws Exception {
        Process database = node.startApplication("db-0");
        fence.extend(DATA, LONG_LEASE);
        fence.release(DATA);
        node.listed = false;
        fence.extend(DATA, SHORT_LEASE);
        assertThat(database.waitFor(GRACE)).isFalse();
    }

    @Test
    void aDrainDeletesRunningPodsAndSparesWaitingOnes() throws Exception {
        node.addPod("db-1", /* gated= */ true, "data");
        node.startGate("db-1");
        node.startApplication("db-0");
        assertThat(fence.drain(DATA)).isFalse();
        assertThat(node.deleted).containsExactly("db-0");

        node.listed = false;
        assertThat(fence.drain(DATA)).as("without a list of pods").isFalse();
    }

    @Test
    void theGroupSeesNeitherATrialsPodNorItsMounts() throws Exception {
        bindDataTo(
                "{\"claimRef\": {\"uid\": \"own\"}, \"hostPath\": {\"path\": \"/data\", \"type\":"
                        + " \"Directory\"}}");
        node.addPod("portolan-trial-1", /* gated= */ false, "data", "spare");
        node.startGate("portolan-trial-1");

        assertThat(fence.inspect(new GroupClaims(DATA.name(), List.of("spare"))))
                .isEqualTo(new PodFence.Pods(false, true, false, false, ""));
        assertThat(node.mounts().directory(SHOP, "data")).isEmpty();
        assertThat(node.trialMounts().directory(SHOP, "data")).contains(Path.of("/data"));
    }

    @Test
    void aHugePodTakesLittleOfTheCache() {
        Document pod =
                Document.parse(
"""
{"metadata": {"name": "big", "labels": {"a": "HUGE"}}, "status": {"message": "HUGE"},
 "spec": {"initContainers": [{"name": "portolan-gate", "args": ["HUGE"]}, {"name": "HUGE"}],
          "volumes": [{"name": "HUGE"}, {"persistentVolumeClaim": {"claimName": "data"}}]}}
"""
                                .replace("HUGE", "x".repeat(100_000)));
        assertThat(NodeApi.reducePod(pod).orElseThrow().toJson())
                .contains("portolan-gate", "data")
                .hasSizeLessThan(300);
    }

    @Test
    void aPodWithThousandsOfClaimsTakesLittleOfTheCacheAndCountsAsUnguarded() {
        node.addPod(
                "many",
                /* gated= */ false,
                IntStream.range(0, 5000).mapToObj(i -> "claim-" + i).toArray(String[]::new));
        node.addPod("long", /* gated= */ false, "own", "x".repeat(100_000));

        assertThat(node.pods().orElseThrow())
                .hasSize(3)
                .allSatisfy(pod -> assertThat(pod.toJson()).hasSizeLessThan(500));
        assertThat(fence.inspect(new GroupClaims(DATA.name(), List.of("claim-4999"))).unguarded())
                .startsWith("pod many");
        assertThat(
                        fence.inspect(
                                        new GroupClaims(
                                                GroupName.parse("bank/db/data"), List.of("data")))
                                .present())
                .isFalse();
    }

    @Test
    void aPodThatWaitsAtItsGateIsReplacedOnceItsProtectionHasEnded() {
        node.addWaitingPod("db-1", "data");
        var nanos = new AtomicLong();
        var gates = new OrphanedGates(node, nanos::get);
        gates.poll();
        nanos.addAndGet(OrphanedGates.PATIENCE.toNanos());
        gates.poll();
        node.groups.clear();
        gates.poll();
        assertThat(node.deleted).isEmpty();

        nanos.addAndGet(OrphanedGates.PATIENCE.toNanos());
        gates.poll();

        assertThat(node.deleted).containsExactly("db-1");
    }

    @Test
    void aClaimCannotNameAnotherTenantsVolume() throws Exception {
        bindDataTo("{\"claimRef\": {\"uid\": \"other\"}, \"hostPath\": {\"path\": \"/bank\"}}");
        node.startApplication("db-0");
        assertThatThrownBy(() -> node.mounts().directory(SHOP, "data"))
                .hasMessageContaining("not bound");
    }

    private static Supplier<PodFence.Allowance> remaining(Duration time) {
        return () -> new PodFence.Allowance(time, Optional.empty());
    }

    private static Supplier<PodFence.Allowance> writesFor(Duration time) {
        return () -> new PodFence.Allowance(Duration.ofHours(1), Optional.of(time));
    }

    /**
     * Gives a pod's directory the files of cgroup v2's freezer, and returns the one that takes
     * requests.
     */
    private Path freezerOf(String pod) throws IOException {
        Files.writeString(node.cgroup(pod).resolve("cgroup.events"), "frozen 1\n");
        return Files.writeString(node.cgroup(pod).resolve("cgroup.freeze"), "0");
    }

    private void bindDataTo(String volumeSpec) {
        node.objects.put(
                new ResourceKey(ResourceType.VOLUME_CLAIMS, SHOP, "data"),
                Document.parse(
"""
{"metadata": {"uid": "own"}, "spec": {"volumeName": "pv-1"}, "status": {"phase": "Bound"}}
"""));
        node.objects.put(
                ResourceKey.of(ResourceType.VOLUMES, "pv-1"),
                Document.parse("{\"spec\": " + volumeSpec + "}"));
    }

    @Test
    void aHostPathWithoutATypeExistsWhileItsPodWaitsAtTheGate() throws Exception {
        Path volume = directory.resolve("volumes/new");
        bindDataTo(
                "{\"claimRef\": {\"uid\": \"own\"}, \"hostPath\": {\"path\": \"" + volume + "\"}}");
        node.startGate("db-0");

        assertThat(node.mounts().directory(SHOP, "data")).contains(volume);
        assertThat(volume).isEmptyDirectory();
    }

    @Test
    void aBlockVolumeIsFoundThroughTheKubeletsLinks() throws Exception {
        bindDataTo("{\"claimRef\": {\"uid\": \"own\"}, \"volumeMode\": \"Block\"}");
        Path links =
                Files.createDirectories(
                        directory.resolve("kubelet/pods/db-0/volumeDevices/kubernetes.io~csi"));
        Path byId = Files.createSymbolicLink(directory.resolve("by-id"), Path.of("sdb"));
        Files.createSymbolicLink(links.resolve("pv-1"), byId);
        node.startGate("db-0");

        assertThat(node.mounts().directory(SHOP, "data")).contains(directory.resolve("sdb"));
    }

    @Test
    void aCsiVolumeIsFoundOnlyWhileItsPodHasProcesses() throws Exception {
        bindDataTo("{\"claimRef\": {\"uid\": \"own\"}}");
        Path volumes = directory.resolve("kubelet/pods/db-0/volumes");
        Files.createDirectories(volumes.resolve("kubernetes.io~empty-dir/pv-1"));
        NodeClaimMounts mounts = node.mounts();
        assertThat(mounts.directory(SHOP, "data")).isEmpty();

        node.startGate("db-0");
        assertThatThrownBy(() -> mounts.directory(SHOP, "data"))
                .hasMessageContaining("--kubelet-dir");
        Path mount = Files.createDirectories(volumes.resolve("kubernetes.io~csi/pv-1/mount"));
        assertThat(mounts.directory(SHOP, "data")).contains(mount);
        assertThat(mounts.directory(Namespace.of("bank"), "data")).isEmpty();
    }
}
