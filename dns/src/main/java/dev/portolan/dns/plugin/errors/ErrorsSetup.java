package dev.portolan.dns.plugin.errors;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code errors [stdout] { stacktrace; consolidate DURATION REGEXP [LEVEL] [show_first] }}. The legacy {@code stdout} argument is ignored. So is {@code stacktrace}, because the stack trace of a failing plugin is always logged.
 */
public final class ErrorsSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(ErrorsPlugin.class);
    private static final int LONGEST_PATTERN = 10_000;
    private static final String SHOW_FIRST = "show_first";

    @Override
    public String name() {
        return "errors";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        if (!directive.args().isEmpty() && !directive.words().equals(List.of("stdout"))) {
            throw directive.wrongArguments();
        }
        List<Consolidation> consolidations = new ArrayList<>();
        for (Directive line : directive.block()) {
            switch (line.word()) {
                case "stacktrace" -> {
                    if (!line.args().isEmpty()) {
                        throw line.wrongArguments();
                    }
                }
                case "consolidate" ->
                        consolidations.add(new Consolidation(rule(line), log, ErrorsSetup::later));
                default -> throw directive.unknown(line);
            }
        }
        var plugin = new ErrorsPlugin(consolidations, log);
        input.parts().task(() -> plugin::finish);
        return Optional.of(plugin);
    }

    private static Consolidation.Rule rule(Directive line) {
        List<Token> args = line.args();
        if (args.size() < 2 || args.size() > 4) {
            throw line.wrongArguments();
        }
        Duration length = Words.duration(args.getFirst());
        Level level = Level.ERROR;
        boolean showsFirst = args.size() > 2 && args.getLast().text().equals(SHOW_FIRST);
        int end = showsFirst ? args.size() - 1 : args.size();
        if (end > 3) {
            throw line.wrongArguments();
        }
        if (end == 3) {
            level = level(args.get(2));
        }
        return new Consolidation.Rule(
                args.getFirst().text(), length, pattern(args.get(1)), level, showsFirst);
    }

    private static Pattern pattern(Token word) {
        if (word.text().length() > LONGEST_PATTERN) {
            throw Words.problem(
                    word, "regex pattern too long: more than " + LONGEST_PATTERN + " characters");
        }
        try {
            return Pattern.compile(word.text());
        } catch (PatternSyntaxException e) {
            throw Words.problem(word, "not a regular expression: " + e.getDescription());
        }
    }

    private static Level level(Token word) {
        return switch (word.text()) {
            case "warning" -> Level.WARN;
            case "error" -> Level.ERROR;
            case "info" -> Level.INFO;
            case "debug" -> Level.DEBUG;
            default ->
                    throw Words.problem(
                            word, "unknown log level argument in consolidate: " + word.text());
        };
    }

    private static void later(Duration delay, Runnable task) {
        Thread.ofVirtual()
                .name("dns-errors")
                .start(() -> {
                    try {
                        Thread.sleep(delay);
                        task.run();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
    }
}
