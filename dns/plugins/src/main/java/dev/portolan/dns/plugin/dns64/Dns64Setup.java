package dev.portolan.dns.plugin.dns64;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.RequestCounter;
import dev.portolan.dns.plugin.SetupInput;

import java.util.Optional;

/**
 * Parses the Corefile directive {@code dns64 [PREFIX] { prefix PREFIX; translate_all; allow_ipv4
 * }}.
 */
public final class Dns64Setup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Nat64Prefix prefix = Nat64Prefix.WELL_KNOWN;
        boolean translateAll = false;
        boolean allowIpv4 = false;
        for (Directive directive : input.directives()) {
            if (!directive.args().isEmpty()) {
                prefix = DirectiveArguments.parse(directive.singleToken(), Nat64Prefix::parse);
            }
            for (Directive line : directive.block()) {
                switch (line.keyword()) {
                    case "prefix" ->
                            prefix =
                                    DirectiveArguments.parse(
                                            line.singleToken(), Nat64Prefix::parse);
                    case "translate_all" -> translateAll = true;
                    case "allow_ipv4" -> allowIpv4 = true;
                    default -> throw line.unknownProperty();
                }
            }
        }
        return Optional.of(
                new Dns64Plugin(
                        new Dns64Plugin.Settings(prefix, translateAll, allowIpv4),
                        new RequestCounter(
                                input.services().registry(),
                                input.context().viewName(),
                                "coredns_dns64_requests_translated",
                                "Queries answered with synthesized AAAA records.")));
    }
}
