package dev.portolan.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The standard output and standard error of an external program that has succeeded. */
public record ToolOutput(String text) {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /**
     * Runs a command and blocks until it exits.
     *
     * @throws IOException if it fails or runs for more than five minutes; the message includes its
     *     output
     */
    public static ToolOutput of(List<String> command) throws IOException {
        try (var directory = ScratchDirectory.create("portolan-bench-tool");
                var process =
                        ChildProcess.start(
                                Path.of(command.getFirst()).getFileName().toString(),
                                command,
                                directory.path())) {
            return new ToolOutput(process.awaitOutput(TIMEOUT));
        }
    }

    /**
     * Returns the first match of a regular expression.
     *
     * @throws IllegalStateException if there is none; the message includes the output
     */
    public MatchResult require(String regex) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException(
                                "expected \"" + regex + "\" in this output:\n" + text));
    }

    /** Returns the first group of {@link #require} as a number. */
    public double number(String regex) {
        return Double.parseDouble(require(regex).group(1));
    }
}
