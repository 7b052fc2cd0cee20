package dev.portolan.members.agent;

import dev.portolan.model.net.HostPort;

import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientConfig;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.ConnectException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Measures round trips with {@code GET /healthz}. The time runs from the request to the head of the
 * response, so it excludes the handshake even if the peer closes every connection. Thread-safe.
 */
public final class PeerProbe {
    private static final Logger LOG = LoggerFactory.getLogger(PeerProbe.class);

    private final HttpClient http;
    private final Duration timeout;

    /**
     * @param vertx owns the probe's connections
     * @param source the local address of the connections; empty lets the system choose
     */
    public PeerProbe(Vertx vertx, Optional<InetAddress> source, Duration timeout) {
        // Vert.x 5.2 ignores the local address of HttpClientOptions.
        var config =
                new HttpClientConfig()
                        .setVersions(List.of(HttpVersion.HTTP_1_1))
                        .setConnectTimeout(timeout);
        source.ifPresent(address ->
                config.getTcpConfig()
                        .setLocalAddress(
                                SocketAddress.inetSocketAddress(0, address.getHostAddress())));
        this.http = vertx.createHttpClient(config);
        this.timeout = timeout;
    }

    /** Starts a probe. The result never fails, and completes within twice the timeout. */
    Future<AgentStateMachine.Input> measure(LatencyPeer peer) {
        var target =
                new RequestOptions()
                        .setHost(HostPort.urlHost(peer.address()))
                        .setPort(peer.port())
                        .setURI("/healthz")
                        .putHeader("User-Agent", "portolan-agent");
        // The client throws for an invalid host, which must not end the agent's loop.
        return Future.succeededFuture(target)
                .compose(http::request)
                .compose(this::roundTripMillis)
                .<AgentStateMachine.Input>map(
                        millis -> new AgentStateMachine.ProbeSucceeded(peer.name(), millis))
                .otherwise(failure -> classifyFailure(peer, failure));
    }

    private Future<Double> roundTripMillis(HttpClientRequest request) {
        long sentNanos = System.nanoTime();
        request.exceptionHandler(PeerProbe::logConnectionError)
                .connection()
                .exceptionHandler(PeerProbe::logConnectionError);
        return request.send()
                .compose(response -> {
                    double millis = (System.nanoTime() - sentNanos) / 1e6;
                    return response.exceptionHandler(PeerProbe::logConnectionError)
                            .end()
                            .map(millis);
                })
                .timeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .onFailure(_ -> request.connection().close());
    }

    /**
     * Treats a connection that an agent's node refuses as inconclusive. This happens while the
     * agent restarts, and must not move traffic.
     */
    private static AgentStateMachine.Input classifyFailure(LatencyPeer peer, Throwable failure) {
        LOG.debug("event=probe-failed peer={} reason=\"{}\"", peer.name(), failure.getMessage());
        boolean refused =
                failure instanceof ConnectException
                        && !(failure instanceof ConnectTimeoutException);
        return peer.agent() && refused
                ? new AgentStateMachine.ProbeInconclusive(peer.name())
                : new AgentStateMachine.ProbeFailed(peer.name());
    }

    private static void logConnectionError(Throwable failure) {
        LOG.debug("event=probe-connection-broken reason=\"{}\"", failure.getMessage());
    }
}
