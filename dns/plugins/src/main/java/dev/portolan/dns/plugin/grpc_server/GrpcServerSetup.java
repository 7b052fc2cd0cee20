package dev.portolan.dns.plugin.grpc_server;

import dev.portolan.dns.plugin.HttpLimits;
import dev.portolan.dns.plugin.ListenerOptions;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.util.Optional;
import java.util.Set;

/**
 * Parses the Corefile directive {@code grpc_server { max_streams N; max_connections N }}, which
 * limits {@code grpc://} listeners.
 */
public final class GrpcServerSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        HttpLimits limits =
                ListenerOptions.DEFAULT
                        .grpc()
                        .withOverrides(
                                input, Set.of(HttpLimits.MAX_STREAMS, HttpLimits.MAX_CONNECTIONS));
        input.context().configureListeners(listenerSettings -> listenerSettings.withGrpc(limits));
        return Optional.empty();
    }
}
