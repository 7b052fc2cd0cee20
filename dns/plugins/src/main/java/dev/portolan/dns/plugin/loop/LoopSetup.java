package dev.portolan.dns.plugin.loop;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Parses the Corefile directive {@code loop}. A server block with a forwarding loop refuses queries
 * and reports not ready; unlike in CoreDNS, the process keeps running.
 */
public final class LoopSetup implements PluginSetup {
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        input.requireNoArguments();
        if (input.blockZones().isEmpty()) {
            throw directive.error("the server block has no zone");
        }
        DomainName zone = input.blockZones().getFirst();
        RandomGenerator random = input.services().random();
        var plugin =
                new LoopPlugin(
                        zone,
                        DomainName.below(zone, randomLabel(random), randomLabel(random)),
                        RETRY_INTERVAL);
        input.context().addTask(plugin::start);
        input.context().configureBlock(options -> options.withEnabled(() -> !plugin.isLooping()));
        input.context().readyWhen("loop", () -> !plugin.isLooping());
        return Optional.of(plugin);
    }

    private static String randomLabel(RandomGenerator random) {
        return Long.toString(random.nextLong(Long.MAX_VALUE));
    }
}
