package dev.portolan.dns.plugin.erratic;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.wire.DomainName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code erratic [ZONES...] { drop [N]; delay [N [DURATION]]; truncate [N]; large }}.
 */
public final class ErraticSetup implements PluginSetup {
    private static final int DEFAULT = 2;

    @Override
    public String name() {
        return "erratic";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<DomainName> zones = List.of();
        Optional<Integer> drop = Optional.empty();
        int delay = 0;
        int truncate = 0;
        Duration pause = Duration.ofMillis(100);
        boolean large = false;
        for (Directive directive : input.directives()) {
            zones = input.zonesOrBlock(directive.args());
            for (Directive line : directive.block()) {
                switch (line.word()) {
                    case "drop" -> drop = Optional.of(amount(line, 1));
                    case "delay" -> {
                        delay = amount(line, 2);
                        pause = line.args().size() < 2 ? pause : Words.duration(line.args().get(1));
                    }
                    case "truncate" -> truncate = amount(line, 1);
                    case "large" -> large = true;
                    default -> throw directive.unknown(line);
                }
            }
        }
        boolean isOtherwise = delay > 0 || truncate > 0;
        return Optional.of(
                new ErraticPlugin(
                        new ErraticPlugin.Settings(
                                zones,
                                drop.orElse(isOtherwise ? 0 : DEFAULT),
                                delay,
                                pause,
                                truncate,
                                large)));
    }

    private static int amount(Directive line, int mostWords) {
        if (line.args().size() > mostWords) {
            throw line.wrongArguments();
        }
        return line.args().isEmpty()
                ? DEFAULT
                : Words.number(line.args().getFirst(), 0, Integer.MAX_VALUE);
    }
}
