package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.dnstap.UpstreamObserver;
import dev.portolan.dns.upstream.UpstreamOptions;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Parses the Corefile directive {@code forward FROM TO... { OPTIONS }}, which may appear several
 * times in a server block.
 */
public final class ForwardSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<ZoneForwarder> forwarders = new ArrayList<>();
        Supplier<Optional<UpstreamObserver>> observer =
                input.context().shared(UpstreamObserver.class);
        for (Directive directive : input.directives()) {
            for (ForwardSettings settings : parseSettings(directive, input)) {
                var forwarder = new ZoneForwarder(settings, input.services(), observer);
                input.context().addTask(forwarder::start);
                forwarders.add(forwarder);
            }
        }
        return Optional.of(new ForwardPlugin(forwarders));
    }

    private static List<ForwardSettings> parseSettings(Directive directive, SetupInput input) {
        var common = new UpstreamOptions(directive, input);
        var options = new ForwardOptionsParser(directive, common);
        directive.block().forEach(options::parseLine);
        List<UpstreamAddress> upstreams = common.upstreams(UpstreamAddress::parse);
        return common.forwardZones().stream()
                .map(names -> options.settings(names, upstreams))
                .toList();
    }
}
