package dev.portolan.dns.plugin.loadbalance;

import dev.portolan.discovery.Cidr;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.WatchedFile;
import dev.portolan.dns.plugin.Words;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Parses the Corefile directive {@code loadbalance [round_robin | weighted FILE] { reload DURATION; prefer NETWORKS... }}.
 */
public final class LoadBalanceSetup implements PluginSetup {
    private static final Duration RELOAD = Duration.ofSeconds(30);

    @Override
    public String name() {
        return "loadbalance";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        boolean weighted = isWeighted(directive);
        Duration reload = RELOAD;
        List<Cidr> preferred = new ArrayList<>();
        for (Directive line : directive.block()) {
            switch (line.word()) {
                case "reload" -> {
                    if (!weighted) {
                        throw line.problem("reload requires the weighted policy");
                    }
                    if (line.args().size() > 1) {
                        throw line.problem("unexpected argument");
                    }
                    line.onlyWord();
                    reload = Words.duration(line.args().getFirst());
                }
                case "prefer" -> {
                    if (line.args().isEmpty()) {
                        throw line.wrongArguments();
                    }
                    line.args().stream().map(Words::network).forEach(preferred::add);
                }
                default -> throw directive.unknown(line);
            }
        }
        return Optional.of(
                new LoadBalancePlugin(
                        weighted ? Optional.of(weights(input, reload)) : Optional.empty(),
                        preferred,
                        input.services().random()));
    }

    private static boolean isWeighted(Directive directive) {
        List<String> words = directive.words();
        String policy = words.isEmpty() ? "round_robin" : words.getFirst();
        return switch (policy) {
            case "round_robin" -> {
                if (words.size() > 1) {
                    throw directive.problem("unexpected argument");
                }
                yield false;
            }
            case "weighted" -> {
                if (words.size() != 2) {
                    throw directive.problem(
                            words.size() < 2
                                    ? "missing weight file argument"
                                    : "unexpected argument");
                }
                yield true;
            }
            default -> throw directive.problem("unknown policy: " + policy);
        };
    }

    private static Supplier<Weights> weights(SetupInput input, Duration reload) {
        var file =
                new WatchedFile<>(
                        input.path(input.only().words().getLast()),
                        reload,
                        Weights::parse,
                        Weights.EQUAL);
        input.parts().task(file::start);
        return file::value;
    }
}
