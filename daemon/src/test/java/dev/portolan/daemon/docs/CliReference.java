package dev.portolan.daemon.docs;

import dev.portolan.cli.command.ExitCode;
import dev.portolan.daemon.Portolan;

import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the command-line reference from picocli's usage messages. */
final class CliReference {
    /** The number of commands that must share an option for the page to describe it only once. */
    private static final int COMMON_FROM = 20;

    /** The length from which a repeated description is replaced by a reference to the first. */
    private static final int REFER_FROM = 40;

    private static final int WIDTH = 120;

    private CliReference() {}

    static MarkdownPage render() {
        var page =
                new MarkdownPage()
                        .block(
                                """
                                # Command line
                                This page has the `--help` of every command, with only the required and repeatable options in its usage line.
                                In a checkout, `./portolan` also runs the [benchmarks](../../benchmarks/README.md)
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
                        .setUsageHelpWidth(WIDTH)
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
                Most commands take these options. A command's `--help` shows which.
                """);
        List<OptionSpec> options = common.values().stream().map(List::getFirst).toList();
        page.block(text(argumentList(root, List.of(), options)));
        page.block("## Commands")
                .block(
                        root.getSubcommands().keySet().stream()
                                .map(name -> "[%s](#portolan-%1$s)".formatted(name))
                                .collect(Collectors.joining(", ")));
        Map<String, String> firstUses = new HashMap<>();
        descendants(root).forEach(command -> addCommand(page, command, common.keySet(), firstUses));
        return page;
    }

    private static Stream<CommandLine> descendants(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .filter(command -> !command.getCommandSpec().usageMessage().hidden())
                .flatMap(command -> Stream.concat(Stream.of(command), descendants(command)));
    }

    private static String label(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }

    private static String meaning(ArgSpec argument) {
        return label(argument) + " " + String.join(" ", argument.description());
    }

    /** Adds a command. {@code firstUses} has the command that describes each meaning. */
    private static void addCommand(
            MarkdownPage page,
            CommandLine command,
            Collection<String> common,
            Map<String, String> firstUses) {
        String name = command.getCommandSpec().qualifiedName();
        var parameters = new ArrayList<>(command.getCommandSpec().positionalParameters());
        var options = new ArrayList<>(command.getCommandSpec().options());
        options.removeIf(option -> common.contains(meaning(option)));
        Map<String, List<String>> repeated = new TreeMap<>();
        for (ArgSpec argument : command.getCommandSpec().args()) {
            String meaning = meaning(argument);
            if (argument.hidden()
                    || common.contains(meaning)
                    || String.join(" ", argument.description()).length() < REFER_FROM) {
                continue;
            }
            String first = firstUses.putIfAbsent(meaning, name);
            if (first != null && !first.equals(name)) {
                repeated.computeIfAbsent(first, key -> new ArrayList<>()).add(label(argument));
                parameters.removeIf(other -> meaning(other).equals(meaning));
                options.removeIf(other -> meaning(other).equals(meaning));
            }
        }
        var body = new StringBuilder(synopsis(command));
        Help help = command.getHelp();
        body.append(help.description()).append(argumentList(command, parameters, options));
        repeated.forEach((first, labels) ->
                body.append("      %s: as for %s.\n".formatted(String.join(", ", labels), first)));
        page.block("#".repeat(name.split(" ", -1).length) + " " + name);
        page.block(text(body + help.footer()));
    }

    /** Returns the usage line without the optional options, which the list below it repeats. */
    private static String synopsis(CommandLine command) {
        // At the usual width, picocli breaks the line inside an option.
        command.getCommandSpec().usageMessage().width(2_000);
        String line = command.getHelp().synopsis(0).strip();
        command.getCommandSpec().usageMessage().width(WIDTH);
        return "Usage: " + line.replaceAll(" \\[-\\S*](?= |$)", "") + "\n";
    }

    private static String argumentList(
            CommandLine command, List<PositionalParamSpec> parameters, List<OptionSpec> options) {
        Help help = command.getHelp();
        Help.Layout layout = help.createDefaultLayout(options, parameters, help.colorScheme());
        layout.addPositionalParameters(parameters, help.parameterLabelRenderer());
        layout.addOptions(options, help.parameterLabelRenderer());
        return layout.toString();
    }

    private static String text(String text) {
        return "```text\n" + text + "```";
    }
}
