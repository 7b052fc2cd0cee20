package dev.portolan.dns.plugin;

import java.util.Optional;

/** A factory that creates a plugin from its Corefile directive. */
public interface PluginSetup {
    /**
     * Parses the directive and creates the plugin.
     *
     * @return the plugin, or empty if the directive only configures the server
     * @throws dev.portolan.dns.corefile.CorefileException if the directive is invalid; the caller
     *     adds the plugin name to each message
     */
    Optional<Plugin> setUp(SetupInput input);
}
