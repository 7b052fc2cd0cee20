package dev.portolan.dns.plugin.k8s_external;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.kubernetes.ExternalZoneResponder;
import dev.portolan.dns.kubernetes.ServedCluster;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code k8s_external [ZONES...] { apex LABEL; ttl N; headless;
 * fallthrough [ZONES...] }}, which serves the external addresses of Services. {@code apex} sets
 * this server's name to {@code ns1.LABEL.ZONE}, and {@code headless} also serves the endpoints of
 * headless services.
 */
public final class K8sExternalSetup implements PluginSetup {
    private static final int MAX_TTL_SECONDS = 3600;

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        List<DomainName> zones = input.zonesOrBlock(directive.args());
        String apex = "dns";
        int ttl = 5;
        boolean headless = false;
        List<DomainName> fallthrough = List.of();
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "apex" -> apex = parseApex(line, zones);
                case "ttl" -> ttl = DirectiveArguments.integer(line, 0, MAX_TTL_SECONDS);
                case "headless" -> headless = DirectiveArguments.flag(line);
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                default -> throw line.unknownProperty();
            }
        }
        return Optional.of(
                new K8sExternalPlugin(
                        new ExternalZoneResponder.Settings(zones, apex, ttl, headless),
                        fallthrough,
                        input.context().shared(ServedCluster.class)));
    }

    private static String parseApex(Directive line, List<DomainName> zones) {
        String apex = line.singleArg().toLowerCase(Locale.ROOT);
        try {
            for (DomainName zone : zones) {
                var _ = DomainName.below(zone, "hostmaster", apex);
            }
        } catch (IllegalArgumentException e) {
            throw line.error("apex '" + apex + "' must be a DNS label: " + e.getMessage());
        }
        return apex;
    }
}
