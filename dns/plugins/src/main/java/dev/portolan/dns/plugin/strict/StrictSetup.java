package dev.portolan.dns.plugin.strict;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.zone.AnswerRules;

import java.util.Optional;

/**
 * Parses the Corefile directive {@code strict}, which makes the other plugins of the server block
 * follow the RFCs where CoreDNS does not.
 */
public final class StrictSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        input.requireNoArguments();
        input.context().share(AnswerRules.class, AnswerRules.RFC);
        input.context().configureBlock(options -> options.withRules(AnswerRules.RFC));
        return Optional.empty();
    }
}
