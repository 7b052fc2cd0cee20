package dev.portolan.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.cli.command.DrCommand;
import dev.portolan.cli.command.StatusCommand;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

import java.util.List;
import java.util.regex.Pattern;

/** Tests the list of commands in the help, and which of them a command line loads. */
class PortolanTest {
    private final CommandLine root = Portolan.commandLine();

    @Test
    void everyCommandIsInExactlyOneGroup() {
        assertThat(listedCommands(root))
                .containsExactlyInAnyOrderElementsOf(root.getSubcommands().keySet());
    }

    @Test
    void theHelpNamesEveryOption() {
        assertThat(root.getUsageMessage(Ansi.OFF))
                .isEqualTo(RootHelp.TEXT)
                .contains(root.getCommandSpec().optionsMap().keySet());
    }

    @Test
    void aCommandListsOnlyItsOwnSubcommands() {
        CommandLine dr = root.getSubcommands().get("dr");

        assertThat(listedCommands(dr)).containsExactlyElementsOf(dr.getSubcommands().keySet());
        assertThat(dr.getUsageMessage(Ansi.OFF)).contains("\nCommands:\n");
    }

    @Test
    void loadsOnlyTheCommandThatRuns() {
        assertThat(Portolan.commandsToLoad("status", "-o", "json"))
                .containsExactly(StatusCommand.class);
        assertThat(Portolan.commandsToLoad("dr", "status")).containsExactly(DrCommand.class);
    }

    @Test
    void loadsAllCommandsIfAnyMayBeNeeded() {
        for (String line :
                List.of(
                        "help status",
                        "completion",
                        "staus",
                        "--stack-trace status",
                        "--help status")) {
            assertThat(Portolan.commandsToLoad(line.split(" ")))
                    .as(line)
                    .hasSize(root.getSubcommands().size());
        }
        assertThat(Portolan.commandsToLoad()).hasSize(root.getSubcommands().size());
    }

    private static List<String> listedCommands(CommandLine command) {
        return Pattern.compile("(?m)^  ([a-z-]*[a-z])  ")
                .matcher(command.getUsageMessage(Ansi.OFF))
                .results()
                .map(row -> row.group(1))
                .toList();
    }
}
