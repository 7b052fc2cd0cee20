package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.dnstap.UpstreamTap;
import dev.portolan.dns.upstream.UpstreamOptions;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Parses the Corefile directive {@code forward FROM TO... { OPTIONS }}, which may appear several times in a server block.
 */
public final class ForwardSetup implements PluginSetup {
    @Override
    public String name() {
        return "forward";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<Forwarder> forwarders = new ArrayList<>();
        Supplier<Optional<UpstreamTap>> tap = input.parts().offered(UpstreamTap.class);
        for (Directive directive : input.directives()) {
            for (ForwardSettings settings : settings(directive, input)) {
                var forwarder = new Forwarder(settings, input.services(), tap);
                input.parts().task(forwarder::start);
                forwarders.add(forwarder);
            }
        }
        return Optional.of(new ForwardPlugin(forwarders));
    }

    private static List<ForwardSettings> settings(Directive directive, SetupInput input) {
        var common = new UpstreamOptions(directive, input);
        var options = new ForwardOptions(directive, common);
        directive.block().forEach(options::read);
        List<Destination> upstreams = common.upstreams(Destination::parse);
        return common.names().stream().map(names -> options.settings(names, upstreams)).toList();
    }
}
