package dev.portolan.dns.plugin.reload;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.ServerContext.ReloadSchedule;
import dev.portolan.dns.plugin.SetupInput;

import java.time.Duration;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code reload [INTERVAL] [JITTER]}, which makes the server poll the
 * Corefile for changes.
 */
public final class ReloadSetup implements PluginSetup {
    private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(30);
    private static final Duration DEFAULT_JITTER = Duration.ofSeconds(15);
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(2);
    private static final Duration MIN_JITTER = Duration.ofSeconds(1);

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        directive.requireArgs(0, 2);
        directive.requireNoBlock();
        Duration interval =
                directive.arg(0).map(DirectiveArguments::duration).orElse(DEFAULT_INTERVAL);
        Duration jitter = directive.arg(1).map(DirectiveArguments::duration).orElse(DEFAULT_JITTER);
        if (interval.compareTo(MIN_INTERVAL) < 0) {
            throw directive.error("the interval must be at least 2s");
        }
        if (!jitter.isZero() && jitter.compareTo(MIN_JITTER) < 0) {
            throw directive.error("the jitter must be 0, or at least 1s");
        }
        Duration maxJitter = interval.dividedBy(2);
        input.context()
                .setReloadSchedule(
                        new ReloadSchedule(
                                interval, jitter.compareTo(maxJitter) > 0 ? maxJitter : jitter));
        return Optional.empty();
    }
}
