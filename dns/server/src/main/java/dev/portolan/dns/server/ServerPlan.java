package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ListenerOptions;
import dev.portolan.dns.plugin.ServerContext;

import java.util.Map;

/**
 * A validated Corefile, ready to serve but without open sockets.
 *
 * @param routers the router of each listen address
 * @param listenerOptions the options of each listen address
 * @param context the tasks, endpoints and settings that the plugins registered
 */
record ServerPlan(
        Map<ListenAddress, ZoneRouter> routers,
        Map<ListenAddress, ListenerOptions> listenerOptions,
        ServerContext context) {
    ServerPlan {
        listenerOptions = Map.copyOf(listenerOptions);
    }

    ListenerOptions listenerOptions(ListenAddress address) {
        return listenerOptions.getOrDefault(address, ListenerOptions.DEFAULT);
    }
}
