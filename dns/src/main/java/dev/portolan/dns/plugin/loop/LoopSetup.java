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
 * Parses the Corefile directive {@code loop}. A server block with a forwarding loop refuses queries and reports not ready; unlike in CoreDNS, the process keeps running.
 */
public final class LoopSetup implements PluginSetup {
    private static final Duration PAUSE = Duration.ofSeconds(2);

    @Override
    public String name() {
        return "loop";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        input.bare();
        if (input.blockZones().isEmpty()) {
            throw directive.problem("the server block has no zone");
        }
        DomainName zone = input.blockZones().getFirst();
        RandomGenerator random = input.services().random();
        var plugin =
                new LoopPlugin(zone, DomainName.below(zone, number(random), number(random)), PAUSE);
        input.parts().task(plugin::start);
        input.parts().terms(terms -> terms.whileOpen(() -> !plugin.isLooping()));
        input.parts().readyWhen(name(), () -> !plugin.isLooping());
        return Optional.of(plugin);
    }

    private static String number(RandomGenerator random) {
        return Long.toString(random.nextLong(Long.MAX_VALUE));
    }
}
