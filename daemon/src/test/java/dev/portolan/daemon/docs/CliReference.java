package dev.portolan.daemon.docs;

import dev.portolan.cli.command.ExitCode;
import dev.portolan.daemon.Portolan;

import picocli.CommandLine;

/** Generates the command-line reference from picocli's usage messages. */
final class CliReference {
    private CliReference() {}

    static MarkdownPage render() {
        var page =
                new MarkdownPage()
                        .block(
                                """
                                # Command line
                                This page has the `--help` of every command. In a checkout, `./portolan` also runs the [benchmarks](../../benchmarks/README.md)
                                and the [chaos tests](../../chaos-tests/README.md).
                                """);
        page.block(
                """
                ## Output
                Every command that prints a result takes `-o json` and `-o yaml`. Standard output then holds only the result; progress, prompts and errors go
                to standard error. A command that fails before it has a result prints nothing there. `place`, `what-if` and `rebalance` print a message of the
                [gRPC API](grpc.md) in its JSON form. For `join --dry-run` and `join-token`, the result is input for `kubectl apply -f`.

                ## Exit codes
                An error is a message on standard error. Add `--stack-trace` for a bug report. Only the log of a server has stack traces without it.
                After a timeout or a lost connection, a command that changes a cluster says whether it may have done so.
                A signal ends a command with 128 plus its number, and does not undo what the command has sent.
                """);
        page.table("Code", "Meaning");
        for (ExitCode code : ExitCode.values()) {
            page.row(Integer.toString(code.value()), code.meaning());
        }
        page.block("## Commands");
        CommandLine root =
                Portolan.commandLine().setUsageHelpWidth(120).setUsageHelpLongOptionsMaxWidth(32);
        page.table("Command", "Purpose");
        root.getSubcommands()
                .forEach((name, command) ->
                        page.row(
                                MarkdownPage.link("portolan " + name),
                                String.join(
                                                " ",
                                                command.getCommandSpec()
                                                        .usageMessage()
                                                        .description())
                                        .replace("%n", " ")));
        addSubcommands(page, root, "##");
        return page;
    }

    private static void addSubcommands(MarkdownPage page, CommandLine parent, String level) {
        for (CommandLine command : parent.getSubcommands().values()) {
            if (command.getCommandSpec().usageMessage().hidden()) {
                continue;
            }
            page.block(level + " " + command.getCommandSpec().qualifiedName());
            page.block("```\n" + command.getUsageMessage(CommandLine.Help.Ansi.OFF) + "```");
            addSubcommands(page, command, level + "#");
        }
    }
}
