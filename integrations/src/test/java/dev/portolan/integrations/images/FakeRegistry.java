package dev.portolan.integrations.images;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.hash.Hashing;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.model.object.Base64Text;
import dev.portolan.model.resource.Json;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

import javax.net.ssl.SSLContext;

/**
 * A registry with the repository {@code shop/web}, bearer tokens and a referrers API with one entry
 * on each page.
 */
final class FakeRegistry implements AutoCloseable {
    private static final String BUNDLE = "application/vnd.dev.sigstore.bundle.v0.3+json";

    final CertificateAuthority authority =
            CertificateAuthority.inMemory("test", InstantSource.system());
    private final HttpsServer server =
            HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    final String host = "127.0.0.1:" + server.getAddress().getPort();

    /** The responses, by the path below the repository. */
    private final Map<String, String> content = new ConcurrentHashMap<>();

    private final Multiset<String> referrers = HashMultiset.create();

    FakeRegistry() throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                authority
                        .issueServer(List.of("127.0.0.1"))
                        .parse("the test")
                        .keyManagers()
                        .getKeyManagers(),
                null,
                null);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/token", exchange -> respond(exchange, 200, "{\"token\": \"pull\"}"));
        server.createContext("/v2/", this::serve);
        server.start();
    }

    /** Points a tag at a new image, and returns its digest. */
    String push(String tag) {
        String manifest = "{\"serial\": " + content.size() + "}";
        content.put("manifests/" + tag, manifest);
        return store("manifests/", manifest);
    }

    /** Attaches a signed statement to an image. The statement is in JSON with single quotes. */
    void attach(String digest, PrivateKey key, String statement) throws GeneralSecurityException {
        String payload = statement.replace('\'', '"');
        var signer =
                Signature.getInstance(
                        key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
        signer.initSign(key);
        signer.update(
                ("DSSEv1 28 application/vnd.in-toto+json " + payload.length() + " " + payload)
                        .getBytes(UTF_8));
        attach(
                digest,
                Json.tree(
                                Map.of(
                                        "dsseEnvelope",
                                        Map.of(
                                                "payload",
                                                Base64Text.encode(payload),
                                                "signatures",
                                                List.of(Map.of("sig", signer.sign())))))
                        .toString());
    }

    void attach(String digest, String bundle) {
        String manifest =
                Json.tree(
                                Map.of(
                                        "layers",
                                        List.of(
                                                Map.of(
                                                        "mediaType",
                                                        BUNDLE,
                                                        "size",
                                                        bundle.length(),
                                                        "digest",
                                                        store("blobs/", bundle)))))
                        .toString();
        content.put(
                "referrers/" + digest + "?" + referrers.add(digest, 1),
                Json.tree(
                                Map.of(
                                        "manifests",
                                        List.of(Map.of("digest", store("manifests/", manifest)))))
                        .toString());
    }

    private String store(String folder, String text) {
        String digest = "sha256:" + Hashing.sha256().hashString(text, UTF_8);
        content.put(folder + digest, text);
        return digest;
    }

    private void serve(HttpExchange exchange) throws IOException {
        if (!"Bearer pull".equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            exchange.getResponseHeaders()
                    .set(
                            "WWW-Authenticate",
                            "Bearer realm=\"https://"
                                    + host
                                    + "/token\",service=\"test\",scope=\"repository:shop/web:pull\"");
            respond(exchange, 401, "{}");
            return;
        }
        String path = exchange.getRequestURI().getPath().replace("/v2/shop/web/", "");
        int page =
                Integer.parseInt(
                        Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), "0"));
        if (content.containsKey(path + "?" + (page + 1))) {
            exchange.getResponseHeaders()
                    .set("Link", "</v2/shop/web/" + path + "?" + (page + 1) + ">; rel=\"next\"");
        }
        String body = content.getOrDefault(path, content.get(path + "?" + page));
        respond(exchange, body == null ? 404 : 200, body == null ? "{}" : body);
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            boolean isHead = exchange.getRequestMethod().equals("HEAD");
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, isHead ? -1 : body.length());
            if (!isHead) {
                exchange.getResponseBody().write(body.getBytes(UTF_8));
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
