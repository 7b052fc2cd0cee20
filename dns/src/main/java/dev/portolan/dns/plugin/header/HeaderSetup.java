package dev.portolan.dns.plugin.header;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.plugin.header.HeaderPlugin.Rule;
import dev.portolan.dns.wire.Flags;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code header { query|response set|clear FLAGS... }}.
 */
public final class HeaderSetup implements PluginSetup {
    @Override
    public String name() {
        return "header";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<Rule> queryRules = new ArrayList<>();
        List<Rule> replyRules = new ArrayList<>();
        for (Directive directive : input.directives()) {
            if (!directive.args().isEmpty() || directive.block().isEmpty()) {
                throw directive.wrongArguments();
            }
            for (Directive line : directive.block()) {
                switch (line.word().toLowerCase(Locale.ROOT)) {
                    case "query" -> queryRules.addAll(rules(line));
                    case "response" -> replyRules.addAll(rules(line));
                    default ->
                            throw line.problem(
                                    "invalid selector="
                                            + line.word()
                                            + " should be query or response");
                }
            }
        }
        return Optional.of(new HeaderPlugin(queryRules, replyRules));
    }

    private static List<Rule> rules(Directive line) {
        if (line.args().isEmpty()) {
            throw line.problem("no flag action provided");
        }
        Token action = line.args().getFirst();
        boolean set =
                switch (action.text().toLowerCase(Locale.ROOT)) {
                    case "set" -> true;
                    case "clear" -> false;
                    default ->
                            throw Words.problem(
                                    action,
                                    "unknown flag action="
                                            + action.text()
                                            + ", should be set or clear");
                };
        if (line.args().size() == 1) {
            throw line.problem("invalid length for flags, at least one should be provided");
        }
        return line.args().stream().skip(1).map(flag -> new Rule(flag(flag), set)).toList();
    }

    private static int flag(Token word) {
        return switch (word.text().toLowerCase(Locale.ROOT)) {
            case "aa" -> Flags.AUTHORITATIVE;
            case "ra" -> Flags.RECURSION_AVAILABLE;
            case "rd" -> Flags.RECURSION_DESIRED;
            default -> throw Words.problem(word, "unknown/unsupported flag=" + word.text());
        };
    }
}
