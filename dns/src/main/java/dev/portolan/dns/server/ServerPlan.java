package dev.portolan.dns.server;

import dev.portolan.dns.plugin.Listening;
import dev.portolan.dns.plugin.ServerParts;

import java.util.Map;

/**
 * A validated Corefile, ready to serve but without open sockets.
 * @param routers the router of each listen address
 * @param listening the options of each listen address
 * @param parts the tasks, endpoints and settings that the plugins registered
 */
record ServerPlan(
        Map<ListenAddress, ZoneRouter> routers,
        Map<ListenAddress, Listening> listening,
        ServerParts parts) {
    ServerPlan {
        listening = Map.copyOf(listening);
    }

    Listening listening(ListenAddress address) {
        return listening.getOrDefault(address, Listening.DEFAULT);
    }
}
