package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.daemon.Portolan;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Tests that every command and subcommand supports {@code --help}. */
class HelpTest {
    static Stream<List<String>> commands() {
        List<List<String>> paths = new ArrayList<>();
        collect(Portolan.commandLine(), List.of(), paths);
        return paths.stream();
    }

    private static void collect(CommandLine command, List<String> path, List<List<String>> paths) {
        paths.add(path);
        command.getSubcommands()
                .forEach((name, subcommand) -> {
                    List<String> subcommandPath = new ArrayList<>(path);
                    subcommandPath.add(name);
                    collect(subcommand, List.copyOf(subcommandPath), paths);
                });
    }

    @ParameterizedTest
    @MethodSource("commands")
    void printsUsage(List<String> command) {
        StringWriter out = new StringWriter();
        String[] arguments =
                Stream.concat(command.stream(), Stream.of("--help")).toArray(String[]::new);
        CommandLine commandLine = Portolan.commandLine(arguments).setOut(new PrintWriter(out));
        assertThat(commandLine.execute(arguments)).isZero();
        assertThat(out.toString())
                .contains(
                        "Usage: "
                                + String.join(
                                        " ",
                                        Stream.concat(Stream.of("portolan"), command.stream())
                                                .toList()))
                .contains("--help");
    }
}
