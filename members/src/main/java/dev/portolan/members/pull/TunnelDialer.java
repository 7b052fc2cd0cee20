package dev.portolan.members.pull;

import dev.portolan.members.connect.VertxFutures;
import dev.portolan.model.cluster.ClusterName;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientWebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.NetClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** The agent's end of a tunnel: connects to a control node, and on first use to the API server. */
final class TunnelDialer {
    private static final Logger LOG = LoggerFactory.getLogger(TunnelDialer.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** Pings keep NAT mappings alive, and missing pongs reveal a dead control node. */
    private static final Duration PING_INTERVAL = Duration.ofSeconds(3);

    private static final int READ_IDLE_TIMEOUT_SECONDS = 10;

    private final Vertx vertx;
    private final ClusterName member;
    private final PullOptions options;
    private final WebSocketClient webSockets;
    private final NetClient tcp;

    TunnelDialer(Vertx vertx, ClusterName member, PullOptions options) {
        this.vertx = vertx;
        this.member = member;
        this.options = options;
        var clientOptions = new WebSocketClientOptions();
        clientOptions
                .setConnectTimeout((int) CONNECT_TIMEOUT.toMillis())
                .setReadIdleTimeout(READ_IDLE_TIMEOUT_SECONDS);
        webSockets = vertx.createWebSocketClient(clientOptions);
        tcp = vertx.createNetClient();
    }

    /**
     * Opens an idle tunnel.
     *
     * @return a latch that opens when the tunnel is in use or closed
     * @throws IOException if the node refuses or does not answer
     */
    CountDownLatch open(URI node, ClientSSLOptions tls) throws IOException, InterruptedException {
        var target =
                new WebSocketConnectOptions()
                        .setHost(node.getHost())
                        .setPort(PullOptions.port(node))
                        .setURI(PullProtocol.path(member, PullProtocol.TUNNEL))
                        .setSsl(true)
                        .setSslOptions(tls);
        var usedOrClosed = new CountDownLatch(1);
        ClientWebSocket tunnel = webSockets.webSocket();
        tunnel.exceptionHandler(
                failure -> LOG.debug("event=tunnel-broken reason=\"{}\"", failure.getMessage()));
        tunnel.closeHandler(_ -> usedOrClosed.countDown());
        tunnel.handler(firstChunk -> {
            usedOrClosed.countDown();
            forward(tunnel, firstChunk);
        });
        VertxFutures.await(
                tunnel.connect(target).onSuccess(_ -> keepAlive(tunnel)),
                CONNECT_TIMEOUT.multipliedBy(2));
        return usedOrClosed;
    }

    private void keepAlive(ClientWebSocket tunnel) {
        vertx.setPeriodic(
                PING_INTERVAL.toMillis(),
                timer -> {
                    if (tunnel.isClosed()) {
                        vertx.cancelTimer(timer);
                    } else {
                        tunnel.writePing(Buffer.buffer());
                    }
                });
    }

    private void forward(ClientWebSocket tunnel, Buffer firstChunk) {
        tunnel.pause();
        tcp.connect(PullOptions.port(options.apiServer()), options.apiServer().getHost())
                .onComplete(
                        apiServer -> {
                            apiServer.write(firstChunk);
                            TunnelSplicer.splice(tunnel, apiServer);
                        },
                        failure -> {
                            LOG.debug(
                                    "event=api-server-unreachable reason=\"{}\"",
                                    failure.getMessage());
                            tunnel.close();
                        });
    }
}
