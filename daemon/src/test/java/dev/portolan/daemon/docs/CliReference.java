package dev.portolan.daemon.docs;

import dev.portolan.cli.command.ExitCode;
import dev.portolan.daemon.Portolan;

import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.OptionSpec;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the command-line reference from picocli's usage messages. */
final class CliReference {
    /** The number of commands that must share an option for the page to describe it only once. */
    private static final int COMMON_FROM = 20;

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
        CommandLine root =
                Portolan.commandLine()
                        .setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF))
                        .setUsageHelpWidth(120)
                        .setUsageHelpLongOptionsMaxWidth(32);
        Map<String, List<OptionSpec>> common =
                descendants(root)
                        .flatMap(command -> command.getCommandSpec().options().stream())
                        .collect(
                                Collectors.groupingBy(
                                        CliReference::meaning, TreeMap::new, Collectors.toList()));
        common.values().removeIf(uses -> uses.size() < COMMON_FROM);
        page.block(
                """
                ## Common options
                Most commands take these options. The usage line of each shows which.
                """);
        page.block(text(optionList(root, common.values().stream().map(List::getFirst).toList())));
        page.block("## Commands")
                .block(
                        root.getSubcommands().keySet().stream()
                                .map(name -> "[%s](#portolan-%1$s)".formatted(name))
                                .collect(Collectors.joining(", ")));
        descendants(root).forEach(command -> addCommand(page, command, common.keySet()));
        return page;
    }

    private static Stream<CommandLine> descendants(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .flatMap(command -> Stream.concat(Stream.of(command), descendants(command)));
    }

    private static String meaning(OptionSpec option) {
        return option.longestName() + " " + String.join(" ", option.description());
    }

    private static void addCommand(
            MarkdownPage page, CommandLine command, Collection<String> common) {
        String name = command.getCommandSpec().qualifiedName();
        Help help = command.getHelp();
        List<OptionSpec> own =
                command.getCommandSpec().options().stream()
                        .filter(option -> !common.contains(meaning(option)))
                        .toList();
        page.block("#".repeat(name.split(" ", -1).length) + " " + name);
        page.block(
                text(
                        help.fullSynopsis()
                                + help.description()
                                + help.parameterList()
                                + optionList(command, own)
                                + help.footer()));
    }

    private static String optionList(CommandLine command, List<OptionSpec> options) {
        Help help = command.getHelp();
        Help.Layout layout =
                help.createDefaultLayout(
                        options,
                        command.getCommandSpec().positionalParameters(),
                        help.colorScheme());
        layout.addOptions(options, help.parameterLabelRenderer());
        return layout.toString();
    }

    private static String text(String text) {
        return "```text\n" + text + "```";
    }
}
