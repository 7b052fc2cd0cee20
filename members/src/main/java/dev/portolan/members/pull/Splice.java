package dev.portolan.members.pull;

import io.vertx.core.http.WebSocketBase;
import io.vertx.core.net.NetSocket;

/** Copies bytes both ways between a tunnel and a TCP connection, with backpressure. */
final class Splice {
    /**
     * Vert.x reads at most 64 KiB at a time, and each read becomes one frame of the default limit.
     */
    static void join(WebSocketBase tunnel, NetSocket socket) {
        if (tunnel.isClosed()) {
            socket.close();
            return;
        }
        socket.pipeTo(tunnel).onComplete(_ -> socket.close());
        tunnel.pipeTo(socket).onComplete(_ -> tunnel.close());
    }

    private Splice() {}
}
