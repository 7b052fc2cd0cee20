package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.daemon.command.CliFixture.CommandResult;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Gives every command that reads a file each kind of unusable file. */
@Timeout(120)
@Tag("slow")
class BrokenInputFilesIT {
    private static final String COMMANDS =
            """
            backup create DIR/written --from-etcd FILE
            backup restore FILE --data-dir DIR/written
            backup restore DIR/backup --data-dir DIR/written --config FILE
            backup verify FILE
            config check FILE
            daemon --config FILE --set node.dataDir=DIR/written
            dns check FILE
            doctor a --kubeconfig DIR/kubeconfig --member-kubeconfig FILE
            encryption remove-key FILE 1
            join a --kubeconfig DIR/kubeconfig --member-kubeconfig FILE
            place -f DIR/kubeconfig --kubeconfig FILE
            unjoin a --kubeconfig DIR/kubeconfig --member-kubeconfig FILE
            """;

    @TempDir private static Path directory;

    @BeforeAll
    static void writeFiles() throws IOException {
        Files.createDirectory(directory.resolve("folder"));
        Files.write(directory.resolve("binary"), new byte[] {-1, -2, 0});
        Files.writeString(directory.resolve("garbled"), "a: [{\n");
        Files.writeString(directory.resolve("nested"), "[".repeat(50_000) + "{");
        Files.writeString(
                directory.resolve("kubeconfig"),
                """
                current-context: a
                contexts: [{name: a, context: {cluster: a}}]
                clusters: [{name: a, cluster: {server: "https://127.0.0.1:1"}}]
                """);
    }

    static Stream<Arguments> cases() {
        return COMMANDS.lines()
                .flatMap(command ->
                        Stream.of("missing", "folder", "binary", "garbled", "nested", "/dev/zero")
                                .map(file -> Arguments.of(command, file)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void namesTheFileAndWritesNothing(String command, String name) {
        String file = directory.resolve(name).toString();

        CommandResult result =
                CliFixture.run(
                        command.replace("DIR", directory.toString())
                                .replace("FILE", file)
                                .split(" "));

        assertThat(result.err())
                .contains(file)
                .doesNotContain("Exception", "\tat ")
                .hasSizeLessThan(1000);
        assertThat(result.out()).isEmpty();
        assertThat(result.exitCode()).isOne();
        assertThat(directory.resolve("written")).doesNotExist();
    }
}
