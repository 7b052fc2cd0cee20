package dev.portolan.members.pull;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.members.connect.TunnelProxy;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.resource.ResourceStore;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.WebSocketBase;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * The leader's end of the agents' tunnels. A loopback proxy (HTTP CONNECT, RFC 9110 section 9.3.6)
 * joins each connection of a member's client to an idle tunnel of that member's agent. TLS runs end
 * to end inside, between the client and the member's API server. Thread-safe.
 */
public final class AgentTunnels {
    private static final Logger LOG = LoggerFactory.getLogger(AgentTunnels.class);

    /**
     * An agent keeps one idle tunnel; the rest allows for a rolling update and for dead
     * connections.
     */
    private static final int MAX_IDLE_PER_MEMBER = 4;

    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);
    private static final Duration DIAL_RETRY_DELAY = Duration.ofMillis(100);
    private static final int DIAL_ATTEMPTS = 30;

    private record Tunnel(
            ServerWebSocket socket, BooleanSupplier registered, BooleanSupplier leading) {}

    private final Vertx vertx;
    private final String password = UUID.randomUUID().toString();
    private final Object proxyLock = new Object();

    /** Guarded by this; the newest tunnel is the last. */
    private final Map<ClusterName, Deque<Tunnel>> idleTunnels = new HashMap<>();

    /** Guarded by this. */
    private final List<Tunnel> usedTunnels = new ArrayList<>();

    /** Guarded by {@link #proxyLock}; started for the first member in pull mode. */
    private @Nullable HttpServer proxy;

    private volatile Optional<LeaderRelay> relay = Optional.empty();

    /**
     * @param vertx owns the proxy and the timers
     */
    public AgentTunnels(Vertx vertx) {
        this.vertx = vertx;
    }

    /**
     * Lets this node use the leader's tunnels while it is a follower, and share its own while it
     * leads.
     */
    public void enableRelay(
            ResourceStore store, Leadership leadership, LeaderRelay.NodeIdentity identity) {
        relay = Optional.of(new LeaderRelay(vertx, store, leadership, identity));
    }

    Optional<LeaderRelay> relay() {
        return relay;
    }

    /** Returns the proxy for a member's client. May block, so never call it on an event loop. */
    public TunnelProxy proxyFor(ClusterName member) {
        synchronized (proxyLock) {
            if (proxy == null) {
                proxy =
                        vertx.createHttpServer()
                                .requestHandler(this::handleConnect)
                                .listen(0, "127.0.0.1")
                                .await();
                vertx.setPeriodic(SWEEP_INTERVAL.toMillis(), _ -> sweep());
            }
            return new TunnelProxy(proxy.actualPort(), member.value(), password);
        }
    }

    /**
     * @param registered becomes false when the agent's key is replaced, which ends the tunnel even
     *     if it is in use
     * @param leading becomes false when this node stops leading, which ends the tunnel if it is
     *     idle
     */
    synchronized void addIdleTunnel(
            ClusterName member,
            ServerWebSocket socket,
            BooleanSupplier registered,
            BooleanSupplier leading) {
        socket.exceptionHandler(failure ->
                LOG.debug(
                        "event=tunnel-broken member={} reason=\"{}\"",
                        member,
                        failure.getMessage()));
        Deque<Tunnel> tunnels = idleTunnels.computeIfAbsent(member, _ -> new ArrayDeque<>());
        tunnels.addLast(new Tunnel(socket, registered, leading));
        if (tunnels.size() > MAX_IDLE_PER_MEMBER) {
            tunnels.removeFirst().socket().close();
        }
    }

    private synchronized void sweep() {
        idleTunnels.values().forEach(tunnels -> tunnels.removeIf(AgentTunnels::closeIfInvalid));
        idleTunnels.values().removeIf(Deque::isEmpty);
        usedTunnels.removeIf(tunnel -> closeUnless(tunnel, tunnel.registered()));
    }

    private synchronized Optional<ServerWebSocket> pollIdleTunnel(ClusterName member) {
        Deque<Tunnel> tunnels = idleTunnels.getOrDefault(member, new ArrayDeque<>());
        tunnels.removeIf(AgentTunnels::closeIfInvalid);
        Optional<Tunnel> taken = Optional.ofNullable(tunnels.pollLast());
        taken.ifPresent(usedTunnels::add);
        return taken.map(Tunnel::socket);
    }

    private static boolean closeIfInvalid(Tunnel tunnel) {
        return closeUnless(tunnel, tunnel.leading()) || closeUnless(tunnel, tunnel.registered());
    }

    private static boolean closeUnless(Tunnel tunnel, BooleanSupplier valid) {
        boolean invalid = tunnel.socket().isClosed() || !valid.getAsBoolean();
        if (invalid) {
            tunnel.socket().close();
        }
        return invalid;
    }

    private void handleConnect(HttpServerRequest request) {
        authenticate(request)
                .ifPresentOrElse(
                        member -> dial(request, member),
                        () -> request.response().setStatusCode(407).end());
    }

    /** The user name selects the member. The password keeps other local processes out. */
    private Optional<ClusterName> authenticate(HttpServerRequest request) {
        try {
            String encoded =
                    String.valueOf(request.getHeader("Proxy-Authorization")).replace("Basic ", "");
            String[] login = new String(Base64.getDecoder().decode(encoded), UTF_8).split(":", 2);
            return login.length == 2
                            && MessageDigest.isEqual(
                                    login[1].getBytes(UTF_8), password.getBytes(UTF_8))
                    ? Optional.of(new ClusterName(login[0]))
                    : Optional.empty();
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }

    /** Joins a follower's WebSocket to a tunnel. */
    void joinFollower(HttpServerRequest request, ClusterName member) {
        request.pause();
        takeTunnel(member, DIAL_ATTEMPTS)
                .onComplete(
                        tunnel ->
                                request.toWebSocket()
                                        .onComplete(
                                                follower -> TunnelSplicer.splice(tunnel, follower),
                                                _ -> tunnel.close()),
                        _ -> refuse(request).onComplete(_ -> request.connection().close()));
    }

    private void dial(HttpServerRequest request, ClusterName member) {
        Future<? extends WebSocketBase> connected =
                relay.filter(LeaderRelay::isFollower)
                        .<Future<? extends WebSocketBase>>map(leader -> leader.connect(member))
                        .orElseGet(() -> takeTunnel(member, DIAL_ATTEMPTS));
        connected.onComplete(
                tunnel ->
                        request.toNetSocket()
                                .onComplete(
                                        client -> TunnelSplicer.splice(tunnel, client),
                                        _ -> tunnel.close()),
                failure -> {
                    LOG.debug(
                            "event=tunnel-unavailable member={} reason=\"{}\"",
                            member,
                            failure.getMessage());
                    refuse(request);
                });
    }

    private Future<ServerWebSocket> takeTunnel(ClusterName member, int attemptsLeft) {
        return pollIdleTunnel(member)
                .map(Future::succeededFuture)
                .orElseGet(() ->
                        attemptsLeft == 0
                                ? Future.failedFuture("no idle tunnel")
                                : vertx.timer(DIAL_RETRY_DELAY.toMillis())
                                        .compose(_ -> takeTunnel(member, attemptsLeft - 1)));
    }

    private static Future<Void> refuse(HttpServerRequest request) {
        return request.response()
                .setStatusCode(503)
                .setStatusMessage("the member's agent is not connected")
                .end();
    }
}
