package dev.portolan.members.pull;

import dev.portolan.members.connect.VertxFutures;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.ConnectionShares;
import dev.portolan.model.net.HostPort;

import io.vertx.core.http.HttpServerRequest;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The HTTP handler for {@link PullProtocol} on a control node. In pull mode, a member's agent
 * registers here, and opens tunnels through which the leader reaches the member's API server. Any
 * node registers agents; only the leader accepts tunnels. Unauthenticated clients can reach the
 * handler, so requests are bounded in size, time and number.
 */
public final class AgentEndpoint {
    private static final Pattern PATH =
            Pattern.compile(
                    "%s([a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?)/(%s|%s|%s)"
                            .formatted(
                                    PullProtocol.PREFIX,
                                    PullProtocol.REGISTRATION,
                                    PullProtocol.TUNNEL,
                                    PullProtocol.RELAY));
    private static final int MAX_BODY_BYTES = 64 * 1024;
    private static final int MAX_CONCURRENT_REGISTRATIONS = 256;
    private static final Duration BODY_TIMEOUT = Duration.ofSeconds(5);

    private final AgentRegistry registry;
    private final Supplier<Optional<AgentTunnels>> tunnels;
    private final ConnectionShares<HttpServerRequest> registrations =
            new ConnectionShares<>(MAX_CONCURRENT_REGISTRATIONS);

    /**
     * @param tunnels supplies this node's tunnels; empty unless it is the leader
     */
    public AgentEndpoint(AgentRegistry registry, Supplier<Optional<AgentTunnels>> tunnels) {
        this.registry = registry;
        this.tunnels = tunnels;
    }

    /**
     * Handles a request on its event loop.
     *
     * @param clientChain the client's verified certificate chain; empty if it presented none
     */
    public void handle(HttpServerRequest request, List<X509Certificate> clientChain) {
        Matcher path = PATH.matcher(String.valueOf(request.path()));
        if (!path.matches()) {
            reply(request, 404, "this path is not part of pull mode");
            return;
        }
        var member = new ClusterName(path.group(1));
        Optional<String> clientKey =
                clientChain.stream()
                        .findFirst()
                        .map(certificate ->
                                Base64.getEncoder()
                                        .encodeToString(certificate.getPublicKey().getEncoded()));
        if (path.group(2).equals(PullProtocol.TUNNEL)) {
            acceptTunnel(request, member, clientKey);
        } else if (path.group(2).equals(PullProtocol.RELAY)) {
            acceptRelay(request, member, clientChain);
        } else {
            register(request, member, clientKey);
        }
    }

    private void acceptTunnel(
            HttpServerRequest request, ClusterName member, Optional<String> clientKey) {
        AgentTunnels leader = tunnels.get().orElse(null);
        if (leader == null) {
            reply(request, 503, "this control node is not the leader");
        } else if (!registry.isRegisteredAgent(member, clientKey)) {
            reply(request, 403, RegistrationRule.INVALID_CREDENTIALS);
        } else if (!request.canUpgradeToWebSocket()) {
            reply(request, 400, "a tunnel request must be a WebSocket upgrade");
        } else {
            BooleanSupplier registered = () -> registry.isRegisteredAgent(member, clientKey);
            BooleanSupplier leading = () -> tunnels.get().isPresent();
            var local = request.localAddress();
            leader.relay()
                    .ifPresent(relay ->
                            relay.publish(new HostPort(local.hostAddress(), local.port())));
            request.toWebSocket()
                    .onSuccess(socket -> leader.addIdleTunnel(member, socket, registered, leading));
        }
    }

    private void acceptRelay(
            HttpServerRequest request, ClusterName member, List<X509Certificate> clientChain) {
        AgentTunnels leader = tunnels.get().orElse(null);
        if (leader == null) {
            reply(request, 503, "this control node is not the leader");
        } else if (leader.relay().filter(relay -> relay.isControlNode(clientChain)).isEmpty()) {
            reply(request, 403, "only a control node may use a member's tunnel");
        } else if (!request.canUpgradeToWebSocket()) {
            reply(request, 400, "a relay request must be a WebSocket upgrade");
        } else {
            leader.joinFollower(request, member);
        }
    }

    private void register(
            HttpServerRequest request, ClusterName member, Optional<String> clientKey) {
        Object client =
                registry.isRegisteredAgent(member, clientKey)
                        ? member
                        : request.remoteAddress().hostAddress();
        String length = String.valueOf(request.getHeader("Content-Length"));
        if (!length.matches("\\d{1,9}")
                || Integer.parseInt(length) > MAX_BODY_BYTES
                || request.getHeader("Transfer-Encoding") != null) {
            reply(
                    request,
                    413,
                    "a registration needs a Content-Length of at most " + MAX_BODY_BYTES);
        } else {
            registrations.add(client, request).ifPresent(oldest -> oldest.connection().close());
            var body = request.body();
            Thread.ofVirtual()
                    .name("agent-registration")
                    .start(() -> {
                        try {
                            byte[] bytes = VertxFutures.await(body, BODY_TIMEOUT).getBytes();
                            var outcome = registry.register(member, bytes);
                            reply(request, outcome.status(), outcome.text());
                        } catch (IOException | InterruptedException e) {
                            reply(request, 408, "the body did not arrive: " + e.getMessage());
                        } finally {
                            registrations.remove(client, request);
                        }
                    });
        }
    }

    /**
     * Responds and closes the connection, so that a load balancer can pick another node for the
     * next attempt.
     */
    private static void reply(HttpServerRequest request, int status, String text) {
        request.response()
                .setStatusCode(status)
                .end(text)
                .onComplete(_ -> request.connection().close());
    }
}
