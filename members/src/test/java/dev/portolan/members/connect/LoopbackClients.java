package dev.portolan.members.connect;

import dev.portolan.model.cluster.ClusterName;

import io.vertx.core.Vertx;

import java.util.Optional;

/** Clients for a test's own HTTP server. */
public final class LoopbackClients {
    private LoopbackClients() {}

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
