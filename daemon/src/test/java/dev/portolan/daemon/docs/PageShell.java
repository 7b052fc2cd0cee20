package dev.portolan.daemon.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.Portolan;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.demo.TestFederation;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleetSpec;
import dev.portolan.simulator.cluster.SimulatedMemberSpec;

import picocli.CommandLine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A shell that runs the commands of pages against a simulated federation, with the real kubectl,
 * Helm and {@code portolan}. Its PATH has only the listed programs, so a block that would change
 * this machine fails instead.
 */
final class PageShell implements AutoCloseable {
    private static final int NETWORK_OCTET = 188;
    private static final int PAGE_TIMEOUT_SECONDS = 60;
    private static final Path FIXTURE =
            Path.of("src/test/resources/dev/portolan/daemon/docs/pages.sh").toAbsolutePath();
    private static final List<String> PROGRAMS = List.of("bash", "helm", "kubectl", "openssl");

    /** Programs that every Unix has. */
    private static final List<String> UTILITIES =
            List.of("base64", "cat", "ln", "mkdir", "mv", "sed", "sleep");

    /** The members that pages name, beside the first three of the demo. */
    private static final List<String> MEMBERS = List.of("alpha", "edge", "frankfurt");

    private static final Pattern MUST_FAIL = Pattern.compile("(?m)^(.*) # exits with 1.*");

    private final Path directory;
    private final Path bin;
    private final TestFederation federation;
    private final List<String> memberKubeconfigs = new ArrayList<>();

    PageShell(Path directory, Path jar) throws Exception {
        this.directory = directory;
        bin = Files.createDirectory(directory.resolve("bin"));
        for (String program : PROGRAMS) {
            Files.createSymbolicLink(bin.resolve(program), ExternalPrograms.require(program));
        }
        for (String utility : UTILITIES) {
            Path usual = Path.of("/bin", utility);
            Files.createSymbolicLink(
                    bin.resolve(utility),
                    Files.exists(usual) ? usual : Path.of("/usr/bin", utility));
        }
        // With the demo's timing, a busy machine would lose members.
        MembersOptions members =
                MembersOptions.DEMO.withFailureDetection(
                        Duration.ofMinutes(1), Duration.ofSeconds(1));
        federation =
                TestFederation.start(
                        fleet(),
                        1,
                        PortolanConfig.Telemetry.DEFAULTS,
                        new PortolanNode.LoopTiming(members, ReplicationOptions.DEMO));
        for (SimulatedCluster member : federation.fleet().members()) {
            Path file = directory.resolve(member.name().value());
            member.kubeconfig().write(file);
            memberKubeconfigs.add(file.toString());
        }
        writeLauncher(jar);
    }

    private static SimulatedFleetSpec fleet() {
        SimulatedFleetSpec demo = SimulatedFleetSpec.demo().first(3);
        List<SimulatedMemberSpec> members = new ArrayList<>(demo.members());
        SimulatedMemberSpec model = members.getFirst();
        for (String name : MEMBERS) {
            members.add(
                    new SimulatedMemberSpec(
                            new ClusterName(name),
                            members.size() + 1,
                            model.location(),
                            model.zones(),
                            model.nodeGroups(),
                            model.storageClasses()));
        }
        return new SimulatedFleetSpec(NETWORK_OCTET, false, demo.controlLocation(), members);
    }

    /** Writes {@code portolan}, which adds the gRPC port, because that is not the default here. */
    private void writeLauncher(Path jar) throws IOException {
        Path launcher = bin.resolve("portolan");
        Files.writeString(
                launcher,
                """
                #!%s
                case "portolan $* " in %s) set -- "$@" --grpc-port=%d ;; esac
                PATH='%s' exec '%s' '%s' '%s' "$@"
                """
                        .formatted(
                                bin.resolve("bash"),
                                takingGrpcPort(Portolan.commandLine())
                                        .map("'%s '*"::formatted)
                                        .collect(Collectors.joining("|")),
                                federation.nodes().getFirst().grpc().port(),
                                System.getenv("PATH"),
                                MarkdownLinksTest.ROOT.resolve("deploy/jvm/run"),
                                Path.of(System.getProperty("java.home"), "bin", "java"),
                                jar.toAbsolutePath()));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        Files.createSymbolicLink(bin.resolve("kubectl-portolan"), launcher);
    }

    private static Stream<String> takingGrpcPort(CommandLine command) {
        return command.getCommandSpec().findOption("--grpc-port") != null
                ? Stream.of(command.getCommandSpec().qualifiedName())
                : command.getSubcommands().values().stream().flatMap(PageShell::takingGrpcPort);
    }

    /** Runs a page's commands in a new directory, and asserts that each exits as the page says. */
    void assertRuns(Path page, String commands) throws Exception {
        Path home = Files.createTempDirectory(directory, "home");
        Files.createSymbolicLink(home.resolve("deploy"), MarkdownLinksTest.ROOT.resolve("deploy"));
        Files.createSymbolicLink(home.resolve("pki"), federation.pkiDirectory());
        if (commands.contains("./portolan")) {
            Files.createSymbolicLink(home.resolve("portolan"), bin.resolve("portolan"));
        }
        Path kubeconfig = Files.copy(federation.kubeconfig(), home.resolve("admin.kubeconfig"));
        Path output = home.resolve("output");
        String script = MUST_FAIL.matcher(commands).replaceAll("$1 && exit 9 || test \\$? = 1");
        var builder =
                new ProcessBuilder(
                                bin.resolve("bash").toString(),
                                FIXTURE.toString(),
                                page.toString(),
                                script)
                        .directory(home.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", bin.toString());
        builder.environment().put("HOME", home.toString());
        builder.environment().put("MEMBERS", directory.toString());
        builder.environment().put("KUBECACHEDIR", directory.resolve("cache").toString());
        builder.environment()
                .put("KUBECONFIG", kubeconfig + ":" + String.join(":", memberKubeconfigs));
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            boolean ended = process.waitFor(PAGE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            assertThat(ended ? "exit code " + process.exitValue() : "timeout")
                    .as("%s, with this output:%n%s", page, Files.readString(output))
                    .isEqualTo("exit code 0");
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    @Override
    public void close() {
        federation.close();
    }
}
