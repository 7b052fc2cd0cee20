package dev.portolan.cli.command;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** {@code portolan completion}: completes command lines for shells and for kubectl. */
@Command(
        name = "completion",
        description =
                "Prints the completion script for bash and zsh. Load it with `source <(portolan"
                        + " completion)`.")
public final class CompletionCommand implements Runnable {
    /** Cobra's directive that lets the shell complete file names if there is no candidate. */
    private static final String DEFAULT_DIRECTIVE = ":0";

    @Spec private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().getOut().print(AutoComplete.bash("portolan", spec.root().commandLine()));
    }

    /**
     * Answers kubectl, which calls {@code kubectl_complete-portolan} for {@code kubectl portolan}.
     */
    @Command(
            name = "kubectl",
            hidden = true,
            description = "Prints the candidates for the last word.")
    void kubectl(@Parameters(arity = "1..*", paramLabel = "WORD") List<String> words) {
        String prefix = words.getLast();
        String[] line = words.toArray(String[]::new);
        line[line.length - 1] = "";
        List<CharSequence> candidates = new ArrayList<>();
        AutoComplete.complete(spec.root(), line, line.length - 1, 0, 0, candidates);
        PrintWriter out = spec.commandLine().getOut();
        candidates.stream()
                .map(CharSequence::toString)
                .filter(word ->
                        word.startsWith(prefix) && word.startsWith("-") == prefix.startsWith("-"))
                .sorted()
                .forEach(out::println);
        out.println(DEFAULT_DIRECTIVE);
    }
}
