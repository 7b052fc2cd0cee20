package dev.portolan.dns.plugin.erratic;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code erratic [ZONES...] { drop [N]; delay [N [DURATION]];
 * truncate [N]; large }}, which injects faults for testing DNS clients. Each fault affects every
 * Nth query, and {@code large} answers with 30 A records. If no fault is configured, every second
 * query is dropped.
 */
public final class ErraticSetup implements PluginSetup {
    private static final int DEFAULT_PERIOD = 2;

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<DomainName> zones = List.of();
        Optional<Integer> dropEvery = Optional.empty();
        int delayEvery = 0;
        int truncateEvery = 0;
        Duration delayDuration = Duration.ofMillis(100);
        boolean large = false;
        for (Directive directive : input.directives()) {
            zones = input.zonesOrBlock(directive.args());
            for (Directive line : directive.block()) {
                switch (line.keyword()) {
                    case "drop" -> dropEvery = Optional.of(parsePeriod(line, 1));
                    case "delay" -> {
                        delayEvery = parsePeriod(line, 2);
                        delayDuration =
                                line.arg(1).map(DirectiveArguments::duration).orElse(delayDuration);
                    }
                    case "truncate" -> truncateEvery = parsePeriod(line, 1);
                    case "large" -> large = true;
                    default -> throw line.unknownProperty();
                }
            }
        }
        boolean hasOtherFault = delayEvery > 0 || truncateEvery > 0;
        return Optional.of(
                new ErraticPlugin(
                        new ErraticPlugin.Settings(
                                zones,
                                dropEvery.orElse(hasOtherFault ? 0 : DEFAULT_PERIOD),
                                delayEvery,
                                delayDuration,
                                truncateEvery,
                                large)));
    }

    private static int parsePeriod(Directive line, int maxArgs) {
        line.requireArgs(0, maxArgs);
        return line.args().isEmpty()
                ? DEFAULT_PERIOD
                : DirectiveArguments.integer(line.args().getFirst(), 0, Integer.MAX_VALUE);
    }
}
