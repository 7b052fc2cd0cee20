package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.wire.DomainName;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code dnssec [ZONES...] { key file KEY...; cache_capacity CAPACITY }} and loads its keys.
 */
public final class DnssecSetup implements PluginSetup {
    private static final int CAPACITY = 10_000;

    @Override
    public String name() {
        return "dnssec";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        List<DomainName> zones = input.zonesOrBlock(directive.args());
        List<SigningKey> keys = new ArrayList<>();
        int capacity = CAPACITY;
        for (Directive line : directive.block()) {
            switch (line.word()) {
                case "key" -> keys.addAll(keys(line, zones, input));
                case "cache_capacity" -> {
                    line.onlyWord();
                    capacity = Words.number(line.args().getFirst(), 0, Integer.MAX_VALUE);
                }
                default -> throw directive.unknown(line);
            }
        }
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        var signer = new Signer(keys, capacity, input.services().clock());
        return Optional.of(
                new DnssecPlugin(zones, signer, input.rules(), input.services().registry()));
    }

    private static List<SigningKey> keys(Directive line, List<DomainName> zones, SetupInput input) {
        List<Token> args = line.args();
        if (args.size() < 2) {
            throw line.wrongArguments();
        }
        if (!args.getFirst().text().equals("file")) {
            throw Words.problem(
                    args.getFirst(),
                    "unsupported key source " + args.getFirst().text() + "; use \"key file\"");
        }
        return args.subList(1, args.size()).stream().map(word -> key(word, zones, input)).toList();
    }

    private static SigningKey key(Token word, List<DomainName> zones, SetupInput input) {
        String name = word.text().replaceFirst("\\.(key|private)$", "");
        SigningKey key;
        try {
            key = SigningKey.read(input.path(name));
        } catch (IllegalArgumentException e) {
            throw Words.problem(word, String.valueOf(e.getMessage()));
        }
        DomainName owner = DomainName.parse(key.shared().getName().toString());
        if (zones.stream().noneMatch(zone -> zone.isWithin(owner))) {
            throw Words.problem(
                    word,
                    "key %s (keyid: %d) can not sign any of the zones"
                            .formatted(owner, key.shared().getFootprint()));
        }
        return key;
    }
}
