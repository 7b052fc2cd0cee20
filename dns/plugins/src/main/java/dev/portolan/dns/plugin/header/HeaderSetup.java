package dev.portolan.dns.plugin.header;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.header.HeaderPlugin.Rule;
import dev.portolan.dns.wire.HeaderFlags;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Parses the Corefile directive {@code header { query|response set|clear FLAGS... }}. */
public final class HeaderSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<Rule> queryRules = new ArrayList<>();
        List<Rule> responseRules = new ArrayList<>();
        for (Directive directive : input.directives()) {
            if (!directive.args().isEmpty() || directive.block().isEmpty()) {
                throw directive.wrongArguments();
            }
            for (Directive line : directive.block()) {
                switch (line.keyword().toLowerCase(Locale.ROOT)) {
                    case "query" -> queryRules.addAll(parseRules(line));
                    case "response" -> responseRules.addAll(parseRules(line));
                    default ->
                            throw line.error(
                                    "invalid selector="
                                            + line.keyword()
                                            + " should be query or response");
                }
            }
        }
        return Optional.of(new HeaderPlugin(queryRules, responseRules));
    }

    private static List<Rule> parseRules(Directive line) {
        if (line.args().isEmpty()) {
            throw line.error("no flag action provided");
        }
        CorefileToken action = line.args().getFirst();
        boolean set =
                switch (action.text().toLowerCase(Locale.ROOT)) {
                    case "set" -> true;
                    case "clear" -> false;
                    default ->
                            throw action.error(
                                    "unknown flag action="
                                            + action.text()
                                            + ", should be set or clear");
                };
        if (line.args().size() == 1) {
            throw line.error("invalid length for flags, at least one should be provided");
        }
        return line.args().stream().skip(1).map(flag -> new Rule(parseFlag(flag), set)).toList();
    }

    private static int parseFlag(CorefileToken token) {
        return switch (token.text().toLowerCase(Locale.ROOT)) {
            case "aa" -> HeaderFlags.AUTHORITATIVE;
            case "ra" -> HeaderFlags.RECURSION_AVAILABLE;
            case "rd" -> HeaderFlags.RECURSION_DESIRED;
            default -> throw token.error("unknown/unsupported flag=" + token.text());
        };
    }
}
