package dev.portolan.dns.plugin.acl;

import dev.portolan.discovery.Cidr;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.plugin.acl.AclRule.Action;
import dev.portolan.dns.plugin.acl.AclRule.Policy;

import org.xbill.DNS.Type;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code acl [ZONES...] { allow|block|filter|drop [type TYPES...] [net NETWORKS...] }}.
 */
public final class AclSetup implements PluginSetup {
    private static final String ALL = "*";

    @Override
    public String name() {
        return "acl";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<AclRule> rules =
                input.directives().stream()
                        .map(directive ->
                                new AclRule(
                                        input.zonesOrBlock(directive.args()),
                                        directive.block().stream().map(AclSetup::policy).toList()))
                        .toList();
        return Optional.of(
                new AclPlugin(rules, input.services().registry(), input.parts().viewName()));
    }

    private static Policy policy(Directive line) {
        Action action = action(line);
        List<Token> types = new ArrayList<>();
        List<Token> networks = new ArrayList<>();
        for (int at = 0; at < line.args().size(); ) {
            Token section = line.args().get(at);
            int end = at + 1;
            while (end < line.args().size() && !isSection(line.args().get(end))) {
                end++;
            }
            if (!isSection(section)) {
                throw Words.problem(
                        section, "unexpected token '" + section.text() + "'; expect 'type | net'");
            }
            if (end == at + 1) {
                throw Words.problem(
                        section, "no token specified in '" + section.text() + "' section");
            }
            List<Token> words = line.args().subList(at + 1, end);
            (section.text().equalsIgnoreCase("type") ? types : networks).addAll(words);
            at = end;
        }
        return new Policy(action, types(types), networks(networks));
    }

    private static Action action(Directive line) {
        return switch (line.word().toLowerCase(Locale.ROOT)) {
            case "allow" -> Action.ALLOW;
            case "block" -> Action.BLOCK;
            case "filter" -> Action.FILTER;
            case "drop" -> Action.DROP;
            default ->
                    throw line.problem(
                            "unexpected token '"
                                    + line.word()
                                    + "'; expect 'allow', 'block', 'filter' or 'drop'");
        };
    }

    private static boolean isSection(Token word) {
        return word.text().equalsIgnoreCase("type") || word.text().equalsIgnoreCase("net");
    }

    private static BitSet types(List<Token> words) {
        var types = new BitSet();
        for (Token word : words) {
            if (word.text().equals(ALL)) {
                return new BitSet();
            }
            int type = Type.value(word.text());
            if (type < 0 || !Type.string(type).equals(word.text())) {
                throw Words.problem(
                        word, "unexpected token '" + word.text() + "'; expect legal QTYPE");
            }
            types.set(type);
        }
        return types;
    }

    private static List<Cidr> networks(List<Token> words) {
        return words.stream().anyMatch(word -> word.text().equals(ALL))
                ? List.of()
                : words.stream().map(Words::network).toList();
    }
}
