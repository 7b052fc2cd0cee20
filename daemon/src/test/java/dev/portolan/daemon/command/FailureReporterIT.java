package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.daemon.Portolan;
import dev.portolan.daemon.command.CliFixture.CommandResult;
import dev.portolan.model.fixture.FakeControlCluster;
import dev.portolan.model.fixture.LoopbackPorts;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine.Model.CommandSpec;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/** Tests that each kind of failure gives a message and its exit code, and no stack trace. */
@Timeout(120)
@Tag("slow")
class FailureReporterIT {
    @TempDir private Path directory;
    private final int closedPort = LoopbackPorts.allocate();

    @BeforeEach
    void writeFiles() throws IOException {
        String authority =
                CertificateAuthority.inMemory("other", InstantSource.system()).certificatePem();
        new Kubeconfig(
                        "test",
                        "https://127.0.0.1:" + closedPort,
                        authority,
                        new Kubeconfig.Token("none"))
                .write(directory.resolve("down"));
        new Kubeconfig("test", "https://127.0.0.1:1", "garbage", new Kubeconfig.Token("none"))
                .write(directory.resolve("bad-ca"));
        Files.writeString(directory.resolve("broken"), "a: [b\n");
        Files.write(directory.resolve("binary"), new byte[] {-1, -2, 0});
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    status --kubeconfig DIR/down                      | cannot connect to https://127.0.0.1:PORT
                    status --kubeconfig DIR/broken                    | DIR/broken
                    status --kubeconfig DIR/bad-ca                    | DIR/bad-ca
                    status --kubeconfig DIR                           | DIR: is a directory
                    nodes --kubeconfig DIR/down --grpc-port 99999     | port
                    release status a -n Bad%Name --kubeconfig DIR/down | Bad%Name
                    place -f DIR/binary                               | DIR/binary: is not UTF-8 text
                    place -f /dev/zero                                | /dev/zero: is larger than 16 MiB
                    daemon --config DIR/broken                        | DIR/broken
                    backup verify DIR/binary                          | DIR/binary
                    encryption add-key DIR/broken                     | DIR/broken
                    encryption add-key DIR/broken/keys                | DIR/broken
                    """)
    void namesTheCause(String command, String message) {
        CommandResult result = CliFixture.run(expand(command).split(" "));

        assertThat(result.err())
                .startsWith("error: ")
                .contains(expand(message))
                .doesNotContain("\tat ", "Exception");
        assertThat(result.out()).isEmpty();
        assertThat(result.exitCode()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"nodes remove b", "drain a", "unjoin a", "join-token a", "dr failover db --yes"})
    void saysThatNothingWasChangedIfTheServerIsDown(String command) {
        CommandResult result =
                CliFixture.run(
                        expand(command + " --kubeconfig DIR/down --grpc-port PORT").split(" "));

        assertThat(result.err())
                .startsWith("error: cannot connect to")
                .endsWith("Nothing was changed.\n");
        assertThat(result.exitCode()).isOne();
    }

    @Test
    void aFailedCheckStillPrintsItsDocument() {
        CommandResult result =
                CliFixture.run("config", "check", expand("DIR/broken"), "-o", "yaml");

        assertThat(result.out()).contains("valid: false", "problems:");
        assertThat(result.exitCode()).isOne();
    }

    @Test
    void aBugHasItsOwnExitCodeAndATraceOnRequest() {
        Runnable bug =
                () -> {
                    throw new ArithmeticException("by zero");
                };
        Runnable overflow =
                () -> {
                    throw new StackOverflowError();
                };

        assertThat(runBug(bug, "bug"))
                .contains("internal error", "by zero", "--stack-trace")
                .hasLineCount(1);
        assertThat(runBug(overflow, "bug")).contains("StackOverflowError").hasLineCount(1);
        assertThat(runBug(bug, "bug", "--stack-trace")).contains("\tat ");
    }

    /** Runs in its own process, because libraries log to the real standard error. */
    @Test
    void anUntrustedServerGivesOnlyTheMessage() throws Exception {
        try (var server =
                new CliFixture(
                        directory,
                        new InMemoryStore(),
                        new FakeControlCluster(),
                        target -> target.write(0))) {
            Process process =
                    start(
                            expand(
                                    "nodes remove b --kubeconfig DIR/down --grpc-port "
                                            + server.grpcPort()));

            assertThat(new String(process.getErrorStream().readAllBytes(), UTF_8))
                    .startsWith("error: cannot connect to")
                    .contains("certification path", "check the kubeconfig's server")
                    .endsWith("Nothing was changed.\n")
                    .hasLineCount(2);
            assertThat(process.waitFor()).isOne();
        }
    }

    @Test
    void anOversizedManifestIsRefusedForCertain() throws Exception {
        Path manifest = Files.writeString(directory.resolve("large"), "#".repeat(300_000));
        try (var server =
                new CliFixture(
                        directory,
                        new InMemoryStore(),
                        new FakeControlCluster(),
                        target -> target.write(0))) {
            CommandResult result = server.runAgainstServer("place", "-f", manifest.toString());

            assertThat(result.err()).contains("256 KiB").hasLineCount(1);
            assertThat(result.exitCode()).isOne();
        }
    }

    /** Vert.x logs this failure with a stack trace. */
    @Test
    void aServerThatDoesNotSpeakGrpcGivesOnlyTheMessage() throws Exception {
        try (var proxy =
                new ResponseDroppingProxy(
                        directory.resolve("down"),
                        closedPort,
                        ResponseDroppingProxy.Writes.DELIVERED)) {
            Process process =
                    start(
                            "nodes --kubeconfig "
                                    + proxy.kubeconfig()
                                    + " --grpc-port "
                                    + proxy.port());

            assertThat(new String(process.getErrorStream().readAllBytes(), UTF_8))
                    .startsWith("error: ")
                    .hasLineCount(1);
            assertThat(process.waitFor()).isOne();
        }
    }

    @Test
    void aClosedPipeHasItsOwnExitCode() throws Exception {
        Process process = start("completion"); // The script is larger than a pipe's buffer.
        process.getInputStream().close();

        assertThat(new String(process.getErrorStream().readAllBytes(), UTF_8))
                .isEqualTo("error: cannot write to standard output\n");
        assertThat(process.waitFor()).isEqualTo(6);
    }

    private static String runBug(Runnable bug, String... arguments) {
        var errors = new StringWriter();
        int exitCode =
                Portolan.commandLine()
                        .addSubcommand("bug", CommandSpec.wrapWithoutInspection(bug))
                        .setErr(new PrintWriter(errors))
                        .execute(arguments);
        assertThat(exitCode).isEqualTo(70);
        return errors.toString();
    }

    private static Process start(String arguments) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "@../deploy/jvm/cli.options",
                                "--enable-native-access=ALL-UNNAMED",
                                "-Dio.netty.machineId=malformed", // makes Netty warn
                                "-cp",
                                System.getProperty("java.class.path"),
                                Portolan.class.getName()));
        command.addAll(List.of(arguments.split(" ")));
        return new ProcessBuilder(command).start();
    }

    private String expand(String text) {
        return text.replace("PORT", Integer.toString(closedPort))
                .replace("DIR", directory.toString());
    }
}
