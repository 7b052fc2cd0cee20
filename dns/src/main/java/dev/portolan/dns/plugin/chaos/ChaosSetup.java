package dev.portolan.dns.plugin.chaos;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.HostName;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code chaos [VERSION [AUTHORS...]]}.
 */
public final class ChaosSetup implements PluginSetup {
    private static final String VERSION = "Portolan";
    private static final List<String> AUTHORS = List.of("The Portolan authors");

    @Override
    public String name() {
        return "chaos";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.directives().getFirst();
        if (!directive.block().isEmpty()) {
            throw directive.wrongArguments();
        }
        List<String> words = directive.words();
        return Optional.of(
                new ChaosPlugin(
                        words.isEmpty() ? VERSION : words.getFirst(),
                        words.size() < 2
                                ? AUTHORS
                                : words.stream().skip(1).distinct().sorted().toList(),
                        HostName.get()));
    }
}
