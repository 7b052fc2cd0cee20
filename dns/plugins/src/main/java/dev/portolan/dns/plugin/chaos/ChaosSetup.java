package dev.portolan.dns.plugin.chaos;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.LocalHostName;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.util.List;
import java.util.Optional;

/** Parses the Corefile directive {@code chaos [VERSION [AUTHORS...]]}. */
public final class ChaosSetup implements PluginSetup {
    private static final String DEFAULT_VERSION = "Portolan";
    private static final List<String> DEFAULT_AUTHORS = List.of("The Portolan authors");

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.directives().getFirst();
        directive.requireNoBlock();
        List<String> args = directive.argValues();
        return Optional.of(
                new ChaosPlugin(
                        args.isEmpty() ? DEFAULT_VERSION : args.getFirst(),
                        args.size() < 2
                                ? DEFAULT_AUTHORS
                                : args.stream().skip(1).distinct().sorted().toList(),
                        LocalHostName.get()));
    }
}
