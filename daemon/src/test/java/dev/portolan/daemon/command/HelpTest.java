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

/**
 * Tests that every command and subcommand supports {@code --help}.
 */
class HelpTest {
    static Stream<List<String>> commands() {
        List<List<String>> found = new ArrayList<>();
        collect(Portolan.commandLine(), List.of(), found);
        return found.stream();
    }

    private static void collect(CommandLine command, List<String> path, List<List<String>> found) {
        found.add(path);
        command.getSubcommands()
                .forEach((name, subcommand) -> {
                    List<String> longer = new ArrayList<>(path);
                    longer.add(name);
                    collect(subcommand, List.copyOf(longer), found);
                });
    }

    @ParameterizedTest
    @MethodSource("commands")
    void saysHowItIsUsed(List<String> command) {
        StringWriter out = new StringWriter();
        List<String> arguments = new ArrayList<>(command);
        arguments.add("--help");
        CommandLine line = Portolan.commandLine().setOut(new PrintWriter(out));
        assertThat(line.execute(arguments.toArray(String[]::new))).isZero();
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
