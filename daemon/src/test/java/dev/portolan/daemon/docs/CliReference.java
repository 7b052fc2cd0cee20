package dev.portolan.daemon.docs;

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
            page.block(level + " " + command.getCommandSpec().qualifiedName());
            page.block("```\n" + command.getUsageMessage(CommandLine.Help.Ansi.OFF) + "```");
            addSubcommands(page, command, level + "#");
        }
    }
}
