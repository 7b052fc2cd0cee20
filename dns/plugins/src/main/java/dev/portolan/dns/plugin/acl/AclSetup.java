package dev.portolan.dns.plugin.acl;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.acl.AclRule.Action;
import dev.portolan.dns.plugin.acl.AclRule.Policy;

import org.xbill.DNS.Type;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code acl [ZONES...] { allow|block|filter|drop [type TYPES...]
 * [net NETWORKS...] }}.
 */
public final class AclSetup implements PluginSetup {
    private static final String WILDCARD = "*";

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<AclRule> rules = new ArrayList<>();
        for (Directive directive : input.directives()) {
            var zones = input.zonesOrBlock(directive.args());
            var policies = directive.block().stream().map(AclSetup::parsePolicy).toList();
            rules.add(new AclRule(zones, policies));
        }
        return Optional.of(
                new AclPlugin(rules, input.services().registry(), input.context().viewName()));
    }

    private static Policy parsePolicy(Directive line) {
        Action action = parseAction(line);
        List<CorefileToken> types = new ArrayList<>();
        List<CorefileToken> networks = new ArrayList<>();
        for (int start = 0; start < line.args().size(); ) {
            CorefileToken section = line.args().get(start);
            int end = start + 1;
            while (end < line.args().size() && !isSectionKeyword(line.args().get(end))) {
                end++;
            }
            if (!isSectionKeyword(section)) {
                throw section.error(
                        "unexpected token '" + section.text() + "'; expect 'type | net'");
            }
            if (end == start + 1) {
                throw section.error("no token specified in '" + section.text() + "' section");
            }
            List<CorefileToken> tokens = line.args().subList(start + 1, end);
            (section.text().equalsIgnoreCase("type") ? types : networks).addAll(tokens);
            start = end;
        }
        return new Policy(action, parseTypes(types), parseNetworks(networks));
    }

    private static Action parseAction(Directive line) {
        return switch (line.keyword().toLowerCase(Locale.ROOT)) {
            case "allow" -> Action.ALLOW;
            case "block" -> Action.BLOCK;
            case "filter" -> Action.FILTER;
            case "drop" -> Action.DROP;
            default ->
                    throw line.error(
                            "unexpected token '"
                                    + line.keyword()
                                    + "'; expect 'allow', 'block', 'filter' or 'drop'");
        };
    }

    private static boolean isSectionKeyword(CorefileToken token) {
        return token.text().equalsIgnoreCase("type") || token.text().equalsIgnoreCase("net");
    }

    private static BitSet parseTypes(List<CorefileToken> tokens) {
        var types = new BitSet();
        for (CorefileToken token : tokens) {
            if (token.text().equals(WILDCARD)) {
                return new BitSet();
            }
            int type = Type.value(token.text());
            if (type < 0 || !Type.string(type).equals(token.text())) {
                throw token.error("unexpected token '" + token.text() + "'; expect legal QTYPE");
            }
            types.set(type);
        }
        return types;
    }

    private static List<Cidr> parseNetworks(List<CorefileToken> tokens) {
        return tokens.stream().anyMatch(token -> token.text().equals(WILDCARD))
                ? List.of()
                : tokens.stream().map(DirectiveArguments::network).toList();
    }
}
