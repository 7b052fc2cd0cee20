package dev.portolan.dns.plugin.cancel;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.time.Duration;
import java.util.Optional;

/** Parses the Corefile directive {@code cancel [TIMEOUT]}. */
public final class CancelSetup implements PluginSetup {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMillis(5001);

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Duration timeout = DEFAULT_TIMEOUT;
        for (Directive directive : input.directives()) {
            directive.requireArgs(0, 1);
            directive.requireNoBlock();
            timeout = directive.arg(0).map(DirectiveArguments::duration).orElse(timeout);
            if (!timeout.isPositive()) {
                throw directive.error("the timeout must be longer than 0");
            }
        }
        return Optional.of(new CancelPlugin(timeout));
    }
}
