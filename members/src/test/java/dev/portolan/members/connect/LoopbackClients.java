package dev.portolan.members.connect;

import dev.portolan.model.cluster.ClusterName;

import io.vertx.core.Vertx;

import java.time.Duration;
import java.util.Optional;

/** Clients for a test's own HTTP server. */
public final class LoopbackClients {
    public static final Duration TIMEOUT = Duration.ofSeconds(20);

    private LoopbackClients() {}

    public static MemberConnection connection(
            MemberClientFactory clients, ClusterName member, int port) {
        var anonymous = new MemberCredentials(Optional.empty(), Optional.empty(), Optional.empty());
        return new MemberConnection(
                member, clients.open("http://127.0.0.1:" + port, anonymous), TIMEOUT);
    }

    public static StreamingClient streaming(Vertx vertx, ClusterName member, int port) {
        var anonymous =
                new MemberCredentials(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
        return new StreamingClient(
                vertx,
                member,
                new MemberAccess("http://127.0.0.1:" + port, anonymous),
                Optional.empty());
    }
}
