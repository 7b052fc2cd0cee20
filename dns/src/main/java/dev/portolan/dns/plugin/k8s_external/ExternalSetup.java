package dev.portolan.dns.plugin.k8s_external;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.kubernetes.OutsideNames;
import dev.portolan.dns.kubernetes.ServedCluster;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.wire.DomainName;

import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code k8s_external [ZONES...] { apex LABEL; ttl N; headless; fallthrough [ZONES...] }}.
 */
public final class ExternalSetup implements PluginSetup {
    private static final int MAX_TTL = 3600;

    @Override
    public String name() {
        return "k8s_external";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        List<DomainName> zones = input.zonesOrBlock(directive.args());
        String apex = "dns";
        int ttl = 5;
        boolean headless = false;
        Optional<List<DomainName>> fallthrough = Optional.empty();
        for (Directive line : directive.block()) {
            switch (line.word()) {
                case "apex" -> apex = line.onlyWord();
                case "ttl" -> {
                    line.onlyWord();
                    ttl = Words.number(line.args().getFirst(), 0, MAX_TTL);
                }
                case "headless" -> {
                    if (!line.args().isEmpty()) {
                        throw line.wrongArguments();
                    }
                    headless = true;
                }
                case "fallthrough" -> fallthrough = Optional.of(input.zonesOrAll(line.args()));
                default -> throw directive.unknown(line);
            }
        }
        return Optional.of(
                new ExternalPlugin(
                        new OutsideNames.Settings(zones, apex, ttl, headless),
                        fallthrough,
                        input.parts().offered(ServedCluster.class)));
    }
}
