package dev.portolan.daemon.federation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;

import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An OpenID Connect issuer on loopback, with discovery, one signing key and token refresh. It also
 * accepts any WebSocket.
 */
final class FakeOidcIssuer {
    final Path caFile;
    final AtomicBoolean rotatesRefreshToken = new AtomicBoolean();
    final AtomicInteger keyFetches = new AtomicInteger();
    private final HttpServer server;
    private volatile RSAKey key;

    FakeOidcIssuer(Vertx vertx, Path directory) throws JOSEException {
        rotateKey();
        IssuedCertificate tls =
                CertificateAuthority.loadOrCreate(directory, "issuer", InstantSource.system())
                        .issueServer(List.of("127.0.0.1"));
        caFile = directory.resolve("ca.crt");
        server =
                vertx.createHttpServer(
                                new HttpServerOptions()
                                        .setSsl(true)
                                        .setKeyCertOptions(
                                                new PemKeyCertOptions()
                                                        .addCertValue(
                                                                Buffer.buffer(tls.certificatePem()))
                                                        .addKeyValue(
                                                                Buffer.buffer(
                                                                        tls.privateKeyPem()))))
                        .requestHandler(request ->
                                request.response()
                                        .putHeader("content-type", "application/json")
                                        .end(Json.tree(responseFor(request.path())).toString()))
                        .webSocketHandler(_ -> {})
                        .listen(0, "127.0.0.1")
                        .await();
    }

    private Map<String, ?> responseFor(String path) {
        return switch (path) {
            case "/keys" -> {
                keyFetches.incrementAndGet();
                yield new JWKSet(key).toJSONObject();
            }
            case "/token" ->
                    Map.of(
                            "access_token",
                            "unused",
                            "token_type",
                            "Bearer",
                            rotatesRefreshToken.get() ? "refresh_token" : "unused",
                            "second",
                            "id_token",
                            token("'email': 'refreshed'"));
            default ->
                    Map.of(
                            "issuer",
                            url(),
                            "jwks_uri",
                            url() + "/keys",
                            "token_endpoint",
                            url() + "/token");
        };
    }

    String url() {
        return "https://127.0.0.1:" + server.actualPort();
    }

    void rotateKey() throws JOSEException {
        key = new RSAKeyGenerator(2048).keyIDFromThumbprint(true).generate();
    }

    /**
     * Returns a signed ID token for the user {@code ann}.
     *
     * @param claimOverrides claims to override, as JSON members with single quotes; a null value
     *     removes the claim
     */
    String token(String claimOverrides) {
        try {
            return token(claimOverrides, JWSAlgorithm.RS256, new RSASSASigner(key));
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    String token(String claimOverrides, JWSAlgorithm algorithm, JWSSigner signer)
            throws JOSEException {
        ObjectNode claims =
                Json.mapper()
                        .createObjectNode()
                        .put("iss", url())
                        .put("aud", "portolan")
                        .put("sub", "1")
                        .put("email", "ann")
                        .put("tenant", "ours")
                        .put("exp", Instant.now().plusSeconds(3600).getEpochSecond());
        claims.setAll(Document.parse("{" + claimOverrides.replace('\'', '"') + "}").mutableCopy());
        var token =
                new JWSObject(
                        new JWSHeader.Builder(algorithm).keyID(key.getKeyID()).build(),
                        new Payload(claims.removeNulls().toString()));
        token.sign(signer);
        return token.serialize();
    }

    RSAKey key() {
        return key;
    }
}
