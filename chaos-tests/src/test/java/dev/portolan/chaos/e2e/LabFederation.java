package dev.portolan.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.AgentStatus;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LabLayout;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.version.PortolanVersion;

import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A control cluster with three real members, run by {@code scripts/lab}. A running lab is reused
 * and left running. Otherwise one is started with three control nodes, or with one node around the
 * clusters in the system property {@code portolan.e2e.kubeconfigs}.
 */
final class LabFederation implements AutoCloseable {
    static final List<String> MEMBERS = List.of("alpha", "beta", "gamma");

    /** The repository root. Tests run in their module's directory. */
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /** The image that {@code deploy/build-image} builds and the lab loads into the members. */
    static final String IMAGE = "localhost/portolan:" + PortolanVersion.CURRENT;

    /** Settings that declare a member lost sooner than the defaults, to keep the tests short. */
    private static final List<String> SETTINGS =
            List.of("--set", "members.unreachableAfter=12s", "--set", "members.observe=2s");

    private static final Duration EVENTUALLY_TIMEOUT = Duration.ofMinutes(2);

    private final boolean startedHere;

    private LabFederation(boolean startedHere) {
        this.startedHere = startedHere;
    }

    static LabFederation open() {
        if (Files.exists(LabLayout.HOME)) {
            return new LabFederation(false);
        }
        String kubeconfigs = System.getProperty("portolan.e2e.kubeconfigs", "");
        List<String> arguments = new ArrayList<>(List.of("up"));
        arguments.addAll(SETTINGS);
        arguments.addAll(
                kubeconfigs.isEmpty()
                        ? List.of("--control-nodes", "3")
                        : List.of("--kubeconfigs", kubeconfigs));
        var federation = new LabFederation(true);
        try {
            runLabScript(arguments).success();
        } catch (AssertionError e) {
            federation.close();
            throw e;
        }
        return federation;
    }

    /**
     * Retries assertions once a second, for at most two minutes, or twelve with an emulated node.
     */
    static void eventually(ThrowingRunnable assertions) {
        eventually(Duration.ZERO, assertions);
    }

    /** Retries assertions for two minutes longer than a delay that Portolan keeps on purpose. */
    static void eventually(Duration delay, ThrowingRunnable assertions) {
        boolean emulated =
                MEMBERS.stream()
                        .anyMatch(name ->
                                Files.exists(
                                        LabLayout.clusterDirectory(name)
                                                .resolve(name + "-2/guest")));
        Awaitility.await()
                .atMost(EVENTUALLY_TIMEOUT.multipliedBy(emulated ? 6 : 1).plus(delay))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(assertions);
    }

    /** Returns kubectl for the first control node. */
    LabKubectl control() {
        return control(1);
    }

    /** Returns kubectl for a control node, counted from 1. */
    LabKubectl control(int node) {
        return kubectl(controlKubeconfig(node));
    }

    LabKubectl member(String name) {
        return kubectl(memberKubeconfig(name));
    }

    Path controlKubeconfig(int node) {
        return nodeDirectory(node).resolve("data/admin.kubeconfig");
    }

    Path memberKubeconfig(String name) {
        return LabLayout.clusterDirectory(name).resolve("admin.kubeconfig");
    }

    int controlNodes() {
        return Integer.parseInt(read(LabLayout.HOME.resolve("nodes")).strip());
    }

    /** Returns the number of the control node that leads. */
    int leader() {
        return Integer.parseInt(leaderName().replace("control-", ""));
    }

    String leaderName() {
        return Document.parse(portolan("nodes", "-o", "json").success()).items("nodes").stream()
                .filter(node -> node.path("role").asText().equals("leader"))
                .map(node -> node.path("name").asText())
                .findFirst()
                .orElseThrow();
    }

    /** Returns everything that a control node has logged. */
    String controlLog(int node) {
        return read(nodeDirectory(node).resolve("log"));
    }

    /** Returns the addresses that a control node answers for a name, one on each line. */
    String dig(int node, String name) {
        return CommandResult.run(
                        inLabNetwork("dig", "+short", "-p", "1053", "@172.31.240." + node, name),
                        "")
                .success();
    }

    /** Runs Helm against a member. */
    CommandResult helm(String member, String... arguments) {
        List<String> command =
                inLabNetwork(
                        ExternalPrograms.require("helm").toString(),
                        "--kubeconfig=" + memberKubeconfig(member));
        command.addAll(List.of(arguments));
        return CommandResult.run(command, "");
    }

    /** Runs the {@code portolan} CLI against the first control node. */
    CommandResult portolan(String... arguments) {
        List<String> command = new ArrayList<>(List.of("shell", "portolan"));
        command.addAll(List.of(arguments));
        return runLabScript(command);
    }

    /**
     * Runs {@code scripts/lab}, for example {@code lab("stop", "alpha")}. Skips the test on
     * clusters that the lab did not start, since it cannot inject faults there.
     */
    String lab(String... arguments) {
        assumeTrue(hasLabClusters(), "needs the lab's own clusters");
        return runLabScript(List.of(arguments)).success();
    }

    /** Runs {@code portolan join} for a member, with the lab's options plus the given ones. */
    CommandResult join(String member, String... options) {
        List<String> command = new ArrayList<>(List.of("join", member));
        command.addAll(List.of(options));
        return runLabScript(command);
    }

    /** Loads the image that a script of the repository builds into a member's nodes. */
    void loadImage(String member, String script) {
        lab(
                "load",
                member,
                CommandResult.run(List.of(ROOT.resolve(script).toString()), "").success());
    }

    void installVolumeAgents() {
        inEachMember(member -> join(member, "--volumes").success());
    }

    /**
     * Removes the volume agents with all their copies, because other tests expect members without
     * them.
     */
    void removeVolumeAgents() {
        inEachMember(member -> join(member, "--volumes=false", "--destroy-copies").success());
    }

    /** Runs an action for all members at once, and waits for it. */
    static void inEachMember(Consumer<String> action) {
        MEMBERS.stream()
                .map(name ->
                        CompletableFuture.runAsync(
                                () -> action.accept(name), Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Runs a command that takes a member's name and its administrator's kubeconfig. */
    CommandResult asMemberAdmin(String command, String member, String... options) {
        return portolan(
                Stream.concat(
                                Stream.of(
                                        command,
                                        member,
                                        "--member-kubeconfig=" + memberKubeconfig(member)),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    /** Returns a member's condition as {@code STATUS REASON MESSAGE}. */
    String condition(String member, String type) {
        return control()
                .field(
                        "membercluster/" + member,
                        "{range .status.conditions[?(@.type=='"
                                + type
                                + "')]}{.status} {.reason} {.message}{end}");
    }

    /** Waits until every member is Ready, and its agent resolves names and reaches all others. */
    void awaitHealthy() {
        eventually(() ->
                assertThat(control().get("memberclusters").items("items"))
                        .map(item ->
                                MemberCluster.read(Document.copyOf((ObjectNode) item)).status())
                        .hasSameSizeAs(MEMBERS)
                        .allSatisfy(status -> {
                            assertThat(status.conditions())
                                    .isNotEmpty()
                                    .allMatch(Condition::isTrue);
                            assertThat(status.agent().map(AgentStatus::dnsError)).contains("");
                            assertThat(status.latency()).hasSize(MEMBERS.size() - 1);
                            assertThat(status.unreachable()).isEmpty();
                        }));
    }

    /** Returns a command line that runs in the lab's network. */
    List<String> inLabNetwork(String... command) {
        List<String> commandLine =
                new ArrayList<>(
                        hasLabClusters()
                                ? List.of("ip", "netns", "exec", LabLayout.NAME)
                                : List.of());
        commandLine.addAll(List.of(command));
        return commandLine;
    }

    boolean hasLabClusters() {
        return Files.exists(Path.of("/run/netns", LabLayout.NAME));
    }

    LabKubectl kubectl(Path kubeconfig) {
        return new LabKubectl(
                inLabNetwork(
                        LabLayout.HOME.resolve("kubectl").toString(),
                        "--kubeconfig=" + kubeconfig,
                        "--cache-dir=" + LabLayout.HOME.resolve("kubectl-cache")));
    }

    static Path nodeDirectory(int node) {
        return node == 1 ? LabLayout.HOME : LabLayout.HOME.resolve("control-" + node);
    }

    private static CommandResult runLabScript(List<String> arguments) {
        List<String> command = new ArrayList<>(arguments);
        command.addFirst(ROOT.resolve("scripts/lab").toString());
        return CommandResult.run(command, "");
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        if (startedHere) {
            runLabScript(List.of("down")).success();
        }
    }
}
