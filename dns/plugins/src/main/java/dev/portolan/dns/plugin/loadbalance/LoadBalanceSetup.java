package dev.portolan.dns.plugin.loadbalance;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.WatchedFile;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Parses the Corefile directive {@code loadbalance [round_robin | weighted FILE] { reload DURATION;
 * prefer NETWORKS... }}.
 */
public final class LoadBalanceSetup implements PluginSetup {
    private static final Duration DEFAULT_RELOAD_INTERVAL = Duration.ofSeconds(30);

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        boolean weighted = isWeighted(directive);
        Duration reloadInterval = DEFAULT_RELOAD_INTERVAL;
        List<Cidr> preferred = new ArrayList<>();
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "reload" -> {
                    if (!weighted) {
                        throw line.error("reload requires the weighted policy");
                    }
                    if (line.args().size() > 1) {
                        throw line.error("unexpected argument");
                    }
                    reloadInterval = DirectiveArguments.duration(line);
                }
                case "prefer" -> {
                    line.requireMinArgs(1);
                    line.args().stream().map(DirectiveArguments::network).forEach(preferred::add);
                }
                default -> throw line.unknownProperty();
            }
        }
        return Optional.of(
                new LoadBalancePlugin(
                        weighted
                                ? Optional.of(watchWeightFile(input, reloadInterval))
                                : Optional.empty(),
                        preferred,
                        input.services().random()));
    }

    private static boolean isWeighted(Directive directive) {
        List<String> words = directive.argValues();
        String policy = words.isEmpty() ? "round_robin" : words.getFirst();
        return switch (policy) {
            case "round_robin" -> {
                if (words.size() > 1) {
                    throw directive.error("unexpected argument");
                }
                yield false;
            }
            case "weighted" -> {
                if (words.size() != 2) {
                    throw directive.error(
                            words.size() < 2
                                    ? "missing weight file argument"
                                    : "unexpected argument");
                }
                yield true;
            }
            default -> throw directive.error("unknown policy: " + policy);
        };
    }

    private static Supplier<AddressWeights> watchWeightFile(
            SetupInput input, Duration reloadInterval) {
        var file =
                new WatchedFile<>(
                        input.resolvePath(input.singleDirective().argValues().getLast()),
                        reloadInterval,
                        AddressWeights::parse,
                        AddressWeights.EQUAL);
        input.context().addTask(file::start);
        return file::value;
    }
}
