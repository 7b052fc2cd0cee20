package dev.portolan.dns.plugin.dns64;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.RequestCounter;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;

import java.util.Optional;

/**
 * Parses the Corefile directive {@code dns64 [PREFIX] { prefix PREFIX; translate_all; allow_ipv4 }}.
 */
public final class Dns64Setup implements PluginSetup {
    @Override
    public String name() {
        return "dns64";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Prefix prefix = Prefix.WELL_KNOWN;
        boolean translateAll = false;
        boolean ipv4 = false;
        for (Directive directive : input.directives()) {
            if (!directive.args().isEmpty()) {
                directive.onlyWord();
                prefix = prefix(directive.args().getFirst());
            }
            for (Directive line : directive.block()) {
                switch (line.word()) {
                    case "prefix" -> {
                        line.onlyWord();
                        prefix = prefix(line.args().getFirst());
                    }
                    case "translate_all" -> translateAll = true;
                    case "allow_ipv4" -> ipv4 = true;
                    default -> throw directive.unknown(line);
                }
            }
        }
        return Optional.of(
                new Dns64Plugin(
                        new Dns64Plugin.Settings(prefix, translateAll, ipv4),
                        new RequestCounter(
                                input.services().registry(),
                                input.parts().viewName(),
                                "coredns_dns64_requests_translated",
                                "Queries answered with synthesized AAAA records.")));
    }

    private static Prefix prefix(Token word) {
        try {
            return Prefix.parse(word.text());
        } catch (IllegalArgumentException e) {
            throw Words.problem(word, String.valueOf(e.getMessage()));
        }
    }
}
