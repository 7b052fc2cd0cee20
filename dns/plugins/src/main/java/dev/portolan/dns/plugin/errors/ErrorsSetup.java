package dev.portolan.dns.plugin.errors;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Parses the Corefile directive {@code errors [stdout] { stacktrace; consolidate DURATION REGEXP
 * [LEVEL] [show_first] }}. The legacy {@code stdout} argument is ignored. So is {@code stacktrace},
 * because the stack trace of a failing plugin is always logged.
 */
public final class ErrorsSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(ErrorsPlugin.class);
    private static final int MAX_PATTERN_LENGTH = 10_000;
    private static final String SHOW_FIRST = "show_first";

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        if (!directive.args().isEmpty() && !directive.argValues().equals(List.of("stdout"))) {
            throw directive.wrongArguments();
        }
        List<ErrorConsolidator> consolidators = new ArrayList<>();
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "stacktrace" -> line.requireNoArgs();
                case "consolidate" ->
                        consolidators.add(
                                new ErrorConsolidator(
                                        parseRule(line), log, ErrorsSetup::runAfterDelay));
                default -> throw line.unknownProperty();
            }
        }
        var plugin = new ErrorsPlugin(consolidators, log);
        input.context().addTask(() -> plugin::flush);
        return Optional.of(plugin);
    }

    private static ErrorConsolidator.Rule parseRule(Directive line) {
        List<CorefileToken> args = line.args();
        line.requireArgs(2, 4);
        Duration period = DirectiveArguments.duration(args.getFirst());
        Level level = Level.ERROR;
        boolean showFirst = args.size() > 2 && args.getLast().text().equals(SHOW_FIRST);
        int end = showFirst ? args.size() - 1 : args.size();
        if (end > 3) {
            throw line.wrongArguments();
        }
        if (end == 3) {
            level = parseLevel(args.get(2));
        }
        return new ErrorConsolidator.Rule(
                args.getFirst().text(), period, parsePattern(args.get(1)), level, showFirst);
    }

    private static Pattern parsePattern(CorefileToken token) {
        if (token.text().length() > MAX_PATTERN_LENGTH) {
            throw token.error(
                    "regex pattern too long: more than " + MAX_PATTERN_LENGTH + " characters");
        }
        try {
            return Pattern.compile(token.text());
        } catch (PatternSyntaxException e) {
            throw token.error("not a regular expression: " + e.getDescription());
        }
    }

    private static Level parseLevel(CorefileToken token) {
        return switch (token.text()) {
            case "warning" -> Level.WARN;
            case "error" -> Level.ERROR;
            case "info" -> Level.INFO;
            case "debug" -> Level.DEBUG;
            default ->
                    throw token.error("unknown log level argument in consolidate: " + token.text());
        };
    }

    private static void runAfterDelay(Duration delay, Runnable task) {
        CompletableFuture.delayedExecutor(
                        delay.toNanos(), TimeUnit.NANOSECONDS, Thread::startVirtualThread)
                .execute(task);
    }
}
