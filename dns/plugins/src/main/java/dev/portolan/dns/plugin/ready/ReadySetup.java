package dev.portolan.dns.plugin.ready;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.ServerContext;
import dev.portolan.dns.plugin.ServerContext.HttpContent;
import dev.portolan.dns.plugin.ServerContext.HttpEndpoint;
import dev.portolan.dns.plugin.SetupInput;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Parses the Corefile directive {@code ready [ADDRESS] { monitor until-ready|continuously }}. The
 * endpoint {@code /ready} returns 200 if all plugins are ready, and otherwise 503 with the names of
 * the unready ones.
 */
public final class ReadySetup implements PluginSetup {
    private static final int DEFAULT_PORT = 8181;

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        directive.requireArgs(0, 1);
        boolean continuously = false;
        for (Directive line : directive.block()) {
            if (!line.keyword().equals("monitor")) {
                throw line.unknownProperty();
            }
            continuously =
                    switch (line.singleArg()) {
                        case "continuously" -> true;
                        case "until-ready" -> false;
                        default -> throw line.error("monitor must be until-ready or continuously");
                    };
        }
        InetSocketAddress address =
                directive.args().isEmpty()
                        ? new InetSocketAddress(DEFAULT_PORT)
                        : DirectiveArguments.listenAddress(directive.args().getFirst());
        ServerContext context = input.context();
        boolean alwaysCheck = continuously;
        AtomicBoolean wasReady = new AtomicBoolean();
        context.addHttpEndpoint(
                new HttpEndpoint(
                        "ready",
                        address,
                        "/ready",
                        () -> checkReadiness(context, alwaysCheck, wasReady)));
        return Optional.empty();
    }

    private static HttpContent checkReadiness(
            ServerContext context, boolean alwaysCheck, AtomicBoolean wasReady) {
        if (context.isStopping()) {
            return HttpContent.text(503, "stopping");
        }
        if (!alwaysCheck && wasReady.get()) {
            return HttpContent.text(200, "OK");
        }
        List<String> unready = context.unreadyPlugins();
        if (unready.isEmpty()) {
            wasReady.set(true);
            return HttpContent.text(200, "OK");
        }
        return HttpContent.text(503, String.join(",", unready));
    }
}
