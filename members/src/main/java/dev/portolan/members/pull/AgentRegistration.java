package dev.portolan.members.pull;

import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemberToken;
import dev.portolan.members.connect.VertxFutures;
import dev.portolan.model.net.PemException;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.ClientSSLOptions;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * The agent's client for registering with the control cluster. Each registration sends a new
 * ServiceAccount token and, in pull mode, receives a new client certificate, so repeating it renews
 * both. Not thread-safe.
 */
final class AgentRegistration {
    private static final Logger LOG = LoggerFactory.getLogger(AgentRegistration.class);
    private static final Duration TOKEN_LIFETIME = Duration.ofDays(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    record Registered(AgentIdentity identity, Instant renewAfter) {}

    private final MemberConnection connection;
    private final PullOptions options;
    private final Vertx vertx;
    private @Nullable AgentIdentity pendingIdentity;
    private String announcedAuthorities = "";

    AgentRegistration(MemberConnection connection, PullOptions options, Vertx vertx) {
        this.connection = connection;
        this.options = options;
        this.vertx = vertx;
    }

    /**
     * Registers with an unused join token if there is one, or else with the saved key.
     *
     * @throws IOException if the request to the control node fails
     * @throws MemberException if a request to the member's API server fails
     */
    Registered register(URI node, Instant now) throws IOException, InterruptedException {
        var _ = readAuthorities();
        Optional<AgentIdentity> saved =
                readSecret(AgentIdentity.SECRET).flatMap(AgentIdentity::read);
        String usedDigest = saved.map(AgentIdentity::usedTokenDigest).orElse("");
        Optional<JoinToken> unusedToken =
                readSecret(JoinToken.SECRET)
                        .flatMap(secret -> secret.value(JoinToken.VALUE_KEY))
                        .map(JoinToken::new)
                        .filter(token -> !token.digest().equals(usedDigest));
        if (unusedToken.isEmpty() && saved.isEmpty()) {
            throw new IOException(
                    JoinToken.SECRET + " is missing; create it with `portolan join-token`");
        }
        AgentIdentity identity = unusedToken.map(this::identityFor).orElseGet(saved::orElseThrow);
        MemberToken token = MemberToken.request(connection, TOKEN_LIFETIME, now);
        AgentRegistry.Reply reply = post(node, identity, unusedToken, token);
        if (reply.status() == 403 && unusedToken.isPresent() && saved.isPresent()) {
            identity = saved.get(); // an expired token must not block the renewal
            reply = post(node, identity, Optional.empty(), token);
        }
        if (reply.status() != 200) {
            throw new IOException(reply.text() + " (HTTP " + reply.status() + ")");
        }
        return new Registered(save(identity.withCertificate(reply.text())), token.renewAfter());
    }

    /**
     * Each token gets a new key, which revokes the old one. Retries of one token share their key.
     */
    private AgentIdentity identityFor(JoinToken token) {
        if (pendingIdentity == null || !pendingIdentity.usedTokenDigest().equals(token.digest())) {
            pendingIdentity = AgentIdentity.generate().withUsedTokenDigest(token.digest());
        }
        return pendingIdentity;
    }

    private AgentRegistry.Reply post(
            URI node, AgentIdentity identity, Optional<JoinToken> joinToken, MemberToken token)
            throws IOException, InterruptedException {
        var body =
                new PullProtocol.Registration(
                        joinToken.map(JoinToken::value).orElse(""),
                        identity.publicKey(),
                        options.memberCaCertificate(),
                        token.value(),
                        identity.sign(
                                PullProtocol.Registration.signedText(
                                        connection.member(),
                                        options.memberCaCertificate(),
                                        token.value())));
        if (joinToken.isEmpty() && !identity.certificate().isEmpty()) {
            // With a certificate, a flood from the same address does not displace the request.
            try {
                return post(node, tlsOf(identity), body);
            } catch (IOException e) {
                if (e.getCause() instanceof ConnectException
                        || e.getCause() instanceof TimeoutException) {
                    throw e;
                }
                LOG.info(
                        "event=agent-certificate-refused node={} reason=\"{}\"",
                        node,
                        e.getMessage());
            }
        }
        return post(node, options.controlTls(announcedAuthorities), body);
    }

    /** Returns TLS options that present an agent's certificate. */
    ClientSSLOptions tlsOf(AgentIdentity identity) {
        return options.controlTls(announcedAuthorities)
                .setKeyCertOptions(identity.keyAndCertificate());
    }

    /**
     * Adopts the authorities that the control cluster has written into the member, and returns the
     * generation that all its nodes have reached.
     *
     * @throws IOException if they are damaged
     */
    int readAuthorities() throws IOException {
        Document peers = read(AgentObjects.PEERS).orElseGet(Document::empty);
        try {
            String announced = peers.text("data", AgentObjects.AUTHORITIES_KEY);
            var _ = options.controlTls(announced);
            announcedAuthorities = announced;
        } catch (PemException e) {
            throw new IOException(e.getMessage() + "; delete that ConfigMap", e);
        }
        return peers.at("data", AgentObjects.GENERATION_KEY).asInt();
    }

    private AgentRegistry.Reply post(URI node, ClientSSLOptions tls, PullProtocol.Registration body)
            throws IOException, InterruptedException {
        var target =
                new RequestOptions()
                        .setMethod(HttpMethod.POST)
                        .setHost(node.getHost())
                        .setPort(PullOptions.port(node))
                        .setURI(PullProtocol.path(connection.member(), PullProtocol.REGISTRATION))
                        .setSsl(true)
                        .setSslOptions(tls);
        HttpClient http = vertx.createHttpClient();
        try {
            return VertxFutures.await(
                    http.request(target)
                            .compose(request -> {
                                Future<AgentRegistry.Reply> reply =
                                        request.response().compose(AgentRegistration::readReply);
                                return request.end(Json.tree(body).toString()).compose(_ -> reply);
                            }),
                    TIMEOUT);
        } finally {
            http.close();
        }
    }

    private static Future<AgentRegistry.Reply> readReply(HttpClientResponse response) {
        return response.body()
                .map(text -> new AgentRegistry.Reply(response.statusCode(), text.toString()));
    }

    private Optional<SecretData> readSecret(ResourceKey key) {
        return read(key).map(SecretData::new);
    }

    private Optional<Document> read(ResourceKey key) {
        MemberApi.Response response = connection.api().get(path(key));
        return response.code() == 404
                ? Optional.empty()
                : Optional.of(connection.api().requireSuccess("read " + key, response));
    }

    private AgentIdentity save(AgentIdentity identity) {
        Document secret = SecretData.create(AgentIdentity.SECRET, identity.secretValues());
        MemberApi api = connection.api();
        api.requireSuccess(
                "write " + AgentIdentity.SECRET,
                api.send(
                        "PATCH",
                        path(AgentIdentity.SECRET),
                        "application/merge-patch+json",
                        secret));
        return identity;
    }

    private static String path(ResourceKey key) {
        return "api/v1/namespaces/"
                + key.namespace()
                + "/"
                + key.type().plural()
                + "/"
                + key.name();
    }
}
