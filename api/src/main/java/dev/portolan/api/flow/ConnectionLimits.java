package dev.portolan.api.flow;

import io.netty.channel.Channel;
import io.vertx.core.net.SSLEngineOptions;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the connections of one port. A connection is anonymous from the TCP accept until its first
 * authenticated request. At the anonymous limit, a new connection evicts the oldest one of the
 * busiest address, so a flood cannot lock out new clients. Thread-safe.
 */
public final class ConnectionLimits {
    static final int MAX_ANONYMOUS = 1024;
    static final int MAX_PER_USER = 768;

    // guarded by this
    private final Map<String, Set<ClientConnection>> anonymousByAddress = new HashMap<>();
    private final Map<String, UserShare> byUser = new HashMap<>();
    private final AtomicLong authenticatedCount = new AtomicLong();
    private int anonymousCount;

    /** Returns the TLS engine that a server must use for its connections to be counted. */
    public SSLEngineOptions tlsEngine() {
        return new TlsAcceptHook(channel ->
                accept(
                        channel,
                        channel.remoteAddress() instanceof InetSocketAddress remote
                                ? clientOf(remote.getAddress())
                                : ""));
    }

    /** Returns the name under which limits count an address. One IPv6 host can use a whole /64. */
    static String clientOf(InetAddress address) {
        if (!(address instanceof Inet6Address)) {
            return address.getHostAddress();
        }
        return String.join(":", Arrays.copyOf(address.getHostAddress().split(":", -1), 4))
                + "::/64";
    }

    synchronized ClientConnection accept(Channel channel, String address) {
        if (anonymousCount >= MAX_ANONYMOUS) {
            ClientConnection oldest =
                    Collections.max(anonymousByAddress.values(), Comparator.comparingInt(Set::size))
                            .iterator()
                            .next();
            removeAnonymous(oldest);
            oldest.abort();
        }
        var connection = new ClientConnection(this, channel, address);
        anonymousByAddress.computeIfAbsent(address, _ -> new LinkedHashSet<>()).add(connection);
        anonymousCount++;
        connection.start();
        return connection;
    }

    synchronized void removeAnonymous(ClientConnection connection) {
        Set<ClientConnection> sameAddress = anonymousByAddress.get(connection.address());
        if (sameAddress != null && sameAddress.remove(connection)) {
            anonymousCount--;
            if (sameAddress.isEmpty()) {
                anonymousByAddress.remove(connection.address());
            }
        }
    }

    synchronized boolean tryAdd(String user) {
        return byUser.computeIfAbsent(user, _ -> new UserShare(MAX_PER_USER, authenticatedCount))
                .tryAdd(1);
    }

    synchronized void remove(String user) {
        byUser.computeIfPresent(
                user,
                (_, connections) -> {
                    connections.add(-1);
                    return connections.isUnused() ? null : connections;
                });
    }
}
