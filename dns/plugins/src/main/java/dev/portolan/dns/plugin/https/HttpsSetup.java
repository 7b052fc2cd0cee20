package dev.portolan.dns.plugin.https;

import dev.portolan.dns.plugin.HttpLimits;
import dev.portolan.dns.plugin.ListenerOptions;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.util.Optional;
import java.util.Set;

/**
 * Parses the Corefile directive {@code https { max_connections N }}, which limits {@code https://}
 * listeners.
 */
public final class HttpsSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        HttpLimits limits =
                ListenerOptions.DEFAULT
                        .https()
                        .withOverrides(input, Set.of(HttpLimits.MAX_CONNECTIONS));
        input.context().configureListeners(listenerSettings -> listenerSettings.withHttps(limits));
        return Optional.empty();
    }
}
