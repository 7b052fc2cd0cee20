package dev.portolan.dns.plugin.health;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.ServerContext.HttpContent;
import dev.portolan.dns.plugin.ServerContext.HttpEndpoint;
import dev.portolan.dns.plugin.SetupInput;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code health [ADDRESS] { lameduck DURATION }} and registers {@code
 * /health}, which returns 200 while the process runs.
 */
public final class HealthSetup implements PluginSetup {
    private static final int DEFAULT_PORT = 8080;

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        directive.requireArgs(0, 1);
        for (Directive line : directive.block()) {
            if (!line.keyword().equals("lameduck") || line.args().size() != 1) {
                throw line.wrongArguments();
            }
            input.context().setLameduck(DirectiveArguments.duration(line.args().getFirst()));
        }
        InetSocketAddress address =
                directive.args().isEmpty()
                        ? new InetSocketAddress(DEFAULT_PORT)
                        : DirectiveArguments.listenAddress(directive.args().getFirst());
        var endpoint =
                new HttpEndpoint("health", address, "/health", () -> HttpContent.text(200, "OK"));
        if (input.context().addHttpEndpoint(endpoint) && address.getPort() != 0) {
            input.context()
                    .addTask(() ->
                            new HealthSelfCheck(endpoint, input.services().registry()).start());
        }
        return Optional.empty();
    }
}
