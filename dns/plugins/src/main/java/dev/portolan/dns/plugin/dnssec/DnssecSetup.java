package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code dnssec [ZONES...] { key file KEY...; cache_capacity CAPACITY
 * }} and loads its keys.
 */
public final class DnssecSetup implements PluginSetup {
    private static final int DEFAULT_CACHE_CAPACITY = 10_000;

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        List<DomainName> zones = input.zonesOrBlock(directive.args());
        List<SigningKey> keys = new ArrayList<>();
        int capacity = DEFAULT_CACHE_CAPACITY;
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "key" -> keys.addAll(loadKeys(line, zones, input));
                case "cache_capacity" ->
                        capacity = DirectiveArguments.integer(line, 0, Integer.MAX_VALUE);
                default -> throw line.unknownProperty();
            }
        }
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        var signer = new RrsetSigner(keys, capacity, input.services().clock());
        return Optional.of(
                new DnssecPlugin(zones, signer, input.rules(), input.services().registry()));
    }

    private static List<SigningKey> loadKeys(
            Directive line, List<DomainName> zones, SetupInput input) {
        List<CorefileToken> args = line.args();
        line.requireMinArgs(2);
        if (!args.getFirst().text().equals("file")) {
            throw args.getFirst()
                    .error(
                            "unsupported key source "
                                    + args.getFirst().text()
                                    + "; use \"key file\"");
        }
        return line.argsFrom(1).stream().map(token -> loadKey(token, zones, input)).toList();
    }

    private static SigningKey loadKey(
            CorefileToken token, List<DomainName> zones, SetupInput input) {
        String baseName = token.text().replaceFirst("\\.(key|private)$", "");
        SigningKey key =
                DirectiveArguments.parse(token, _ -> SigningKey.read(input.resolvePath(baseName)));
        DomainName owner = DomainName.parse(key.dnskey().getName().toString());
        if (zones.stream().noneMatch(zone -> zone.isWithin(owner))) {
            throw token.error(
                    "key %s (keyid: %d) can not sign any of the zones"
                            .formatted(owner, key.dnskey().getFootprint()));
        }
        return key;
    }
}
