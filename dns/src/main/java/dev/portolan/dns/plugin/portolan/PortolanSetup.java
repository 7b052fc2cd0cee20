package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.Preference;
import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.OwnAddresses;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.wire.DomainName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code portolan [ZONES...] { ttl N; schema mcs|lighthouse; noendpoints; policy nearest [MILLISECONDS]|room; spill N; max_answers N; ecs; why; stale DURATION; fallthrough [ZONES...] }} and its alias {@code multicluster}.
 */
public final class PortolanSetup implements PluginSetup {
    private static final int DEFAULT_TTL = 5;
    private static final int MAX_TTL = 3600;

    private final String name;

    /**
 * Creates the setup for one of the two directive names.
 * @param name {@code portolan} or {@code multicluster}
 */
    public PortolanSetup(String name) {
        this.name = name;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        List<DomainName> zones = input.zonesOrBlock(directive.args());
        if (zones.stream().allMatch(PortolanSettings::isReverse)) {
            throw directive.problem(
                    "non-reverse zone name must be used, as in: " + name + " clusterset.local");
        }
        Schema schema = Schema.MCS;
        int ttl = DEFAULT_TTL;
        boolean endpoints = true;
        int spill = ServiceCatalog.NEVER_OVERLOADED;
        Preference.Policy policy = Preference.Nearest.FIRST;
        int most = Integer.MAX_VALUE;
        boolean subnets = false;
        boolean explained = false;
        Duration stale = PortolanSettings.Choice.FOREVER;
        Optional<List<DomainName>> fallthrough = Optional.empty();
        for (Directive line : directive.block()) {
            switch (line.word()) {
                case "ttl" -> ttl = ttl(line);
                case "schema" -> schema = schema(line);
                case "noendpoints" -> endpoints = !isSet(line);
                case "policy" -> policy = policy(line);
                case "spill" -> spill = number(line, 1, 100);
                case "max_answers" -> most = number(line, 1, 1_000);
                case "ecs" -> subnets = isSet(line);
                case "stale" -> stale = Words.duration(only(line));
                case "why" -> explained = isSet(line);
                case "fallthrough" -> fallthrough = Optional.of(input.zonesOrAll(line.args()));
                case "kubeconfig" ->
                        throw line.problem(
                                "kubeconfig is not supported: services come from the control cluster; remove this line");
                default -> throw directive.unknown(line);
            }
        }
        var settings =
                new PortolanSettings(
                        zones,
                        schema,
                        ttl,
                        endpoints,
                        fallthrough,
                        new PortolanSettings.Choice(spill, policy, most, subnets, explained, stale),
                        input.rules(),
                        OwnAddresses.of(input.parts().bindAddresses()));
        input.parts().federated();
        var catalog = input.services().catalog();
        input.parts().readyWhen(name, () -> catalog.current().isPresent());
        List<DomainName> copied =
                zones.stream().filter(zone -> !PortolanSettings.isReverse(zone)).toList();
        input.parts().task(() -> CatalogWatch.start(catalog, copied, input.parts().zoneChanges()));
        return Optional.of(
                new PortolanPlugin(
                        name,
                        settings,
                        catalog,
                        input.services().outside(),
                        input.services().random()));
    }

    /**
 * Parses {@code nearest}, {@code nearest MILLISECONDS} or {@code room} (weighted by free capacity).
 */
    private static Preference.Policy policy(Directive line) {
        List<String> words = line.args().stream().map(Token::text).toList();
        if (words.equals(List.of("room"))) {
            return new Preference.Room();
        }
        if (words.isEmpty() || words.size() > 2 || !words.getFirst().equals("nearest")) {
            throw line.problem(
                    "policy \""
                            + String.join(" ", words)
                            + "\" is not available: use nearest, nearest MILLISECONDS or room");
        }
        return words.size() == 1
                ? Preference.Nearest.FIRST
                : new Preference.Nearest(Words.number(line.args().getLast(), 0, 60_000));
    }

    private static boolean isSet(Directive line) {
        if (!line.args().isEmpty()) {
            throw line.wrongArguments();
        }
        return true;
    }

    private static int number(Directive line, int min, int max) {
        return Words.number(only(line), min, max);
    }

    private static Token only(Directive line) {
        if (line.args().size() != 1) {
            throw line.wrongArguments();
        }
        return line.args().getFirst();
    }

    private static int ttl(Directive line) {
        String word = line.onlyWord();
        try {
            int ttl = Integer.parseInt(word);
            if (ttl >= 0 && ttl <= MAX_TTL) {
                return ttl;
            }
        } catch (NumberFormatException e) {
            throw line.problem("ttl must be a number of seconds from 0 to 3600: " + word);
        }
        throw line.problem("ttl must be in range [0, 3600]: " + word);
    }

    private static Schema schema(Directive line) {
        return switch (line.onlyWord()) {
            case "mcs" -> Schema.MCS;
            case "lighthouse" -> Schema.LIGHTHOUSE;
            default ->
                    throw line.problem(
                            "schema \""
                                    + line.onlyWord()
                                    + "\" is not available: use mcs or lighthouse");
        };
    }
}
