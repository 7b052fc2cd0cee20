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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import javax.net.ssl.SSLContext;

/**
 * A registry with the repository {@code shop/web}, bearer tokens and a referrers API with one entry
 * on each page. A second server stands for another host.
 */
final class FakeRegistry implements AutoCloseable {
    private static final String BUNDLE = "application/vnd.dev.sigstore.bundle.v0.3+json";

    final CertificateAuthority authority =
            CertificateAuthority.inMemory("test", InstantSource.system());
    private final HttpsServer server = start();
    private final HttpsServer other = start();
    final String host = "127.0.0.1:" + server.getAddress().getPort();

    /** The Authorization headers that the other host has received. */
    final Set<String> sentElsewhere = ConcurrentHashMap.newKeySet();

    final AtomicInteger requests = new AtomicInteger();

    /** The WWW-Authenticate header, in which HOST stands for the server that sends it. */
    volatile String challenge =
            "Bearer"
                + " realm=\"https://HOST/token\",service=\"test\",scope=\"repository:shop/web:pull\"";

    /** The Authorization header that earns a token, or empty for anonymous access. */
    volatile String login = "";

    volatile String token = "pull";

    /**
     * The status and the Location with which blobs are redirected, with OTHER and DIGEST as
     * placeholders.
     */
    volatile Optional<Map.Entry<Integer, String>> redirect = Optional.empty();

    /** The responses, by the path below the repository. */
    final Map<String, String> content = new ConcurrentHashMap<>();

    private final Multiset<String> referrers = HashMultiset.create();

    FakeRegistry() throws Exception {}

    private HttpsServer start() throws Exception {
        var https =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                authority
                        .issueServer(List.of("127.0.0.1"))
                        .parse("the test")
                        .keyManagers()
                        .getKeyManagers(),
                null,
                null);
        https.setHttpsConfigurator(new HttpsConfigurator(tls));
        https.createContext("/", this::route);
        https.start();
        return https;
    }

    /** Points a tag at a new image, and returns its digest. */
    String push(String tag) {
        String manifest = "{\"serial\": " + content.size() + "}";
        content.put("manifests/" + tag, manifest);
        return store("manifests/", manifest);
    }

    void attach(String digest, PrivateKey key, String statement) throws GeneralSecurityException {
        attach(digest, bundle(key, statement), "");
    }

    /** Signs a statement, which is in JSON with single quotes. */
    static String bundle(PrivateKey key, String statement) throws GeneralSecurityException {
        String payload = statement.replace('\'', '"');
        var signer =
                Signature.getInstance(
                        key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
        signer.initSign(key);
        signer.update(
                ("DSSEv1 28 application/vnd.in-toto+json " + payload.length() + " " + payload)
                        .getBytes(UTF_8));
        return Json.tree(
                        Map.of(
                                "dsseEnvelope",
                                Map.of(
                                        "payload",
                                        Base64Text.encode(payload),
                                        "signatures",
                                        List.of(Map.of("sig", signer.sign())))))
                .toString();
    }

    /** Attaches a bundle as cosign 3 does, with an unsigned time of creation. */
    void attach(String digest, String bundle, String created) {
        var entry =
                Map.of(
                        "digest",
                        store("manifests/", manifestOf(List.of(bundle))),
                        "annotations",
                        Map.of("org.opencontainers.image.created", created));
        content.put(
                "referrers/" + digest + "?" + referrers.add(digest, 1),
                Json.tree(Map.of("manifests", List.of(entry))).toString());
    }

    /**
     * Lists bundles under a tag: as layers for the suffix {@code .att}, and as referrers for none.
     */
    void listUnderTag(String digest, String suffix, List<String> bundles) {
        var entries =
                bundles.stream()
                        .map(bundle ->
                                Map.of("digest", store("manifests/", manifestOf(List.of(bundle)))))
                        .toList();
        content.put(
                "manifests/" + digest.replace(':', '-') + suffix,
                suffix.isEmpty()
                        ? Json.tree(Map.of("manifests", entries)).toString()
                        : manifestOf(bundles));
    }

    private String manifestOf(List<String> bundles) {
        var layers =
                bundles.stream()
                        .map(bundle ->
                                Map.of(
                                        "mediaType",
                                        BUNDLE,
                                        "size",
                                        bundle.length(),
                                        "digest",
                                        store("blobs/", bundle)))
                        .toList();
        return Json.tree(Map.of("layers", layers)).toString();
    }

    private String store(String folder, String text) {
        String digest = "sha256:" + Hashing.sha256().hashString(text, UTF_8);
        content.put(folder + digest, text);
        return digest;
    }

    private void route(HttpExchange exchange) throws IOException {
        requests.incrementAndGet();
        String receiver = exchange.getRequestHeaders().getFirst("Host");
        String sent =
                Objects.requireNonNullElse(
                        exchange.getRequestHeaders().getFirst("Authorization"), "");
        boolean isOwn = receiver.equals(host);
        if (!isOwn) {
            sentElsewhere.add(sent);
        }
        String issued = isOwn ? token : "foreign";
        String path = exchange.getRequestURI().getPath();
        if (path.startsWith("/storage/")) {
            serve(exchange, path.replace("/storage/", "blobs/"));
        } else if (path.equals("/token")
                && sent.equals(isOwn ? login : "")
                && List.of(exchange.getRequestURI().getQuery().split("&", -1))
                        .contains("scope=repository:shop/web:pull")) {
            respond(
                    exchange,
                    200,
                    "{\"%s\": \"%s\"}".formatted(isOwn ? "token" : "access_token", issued));
        } else if (!sent.equals(challenge.contains("HOST") ? "Bearer " + issued : login)) {
            exchange.getResponseHeaders()
                    .set("WWW-Authenticate", challenge.replace("HOST", receiver));
            respond(exchange, 401, "{}");
        } else if (isOwn && path.contains("/blobs/") && redirect.isPresent()) {
            String location =
                    redirect.get()
                            .getValue()
                            .replace("OTHER", "127.0.0.1:" + other.getAddress().getPort())
                            .replace("DIGEST", path.replaceAll(".*/", ""));
            exchange.getResponseHeaders().set("Location", location);
            respond(exchange, redirect.get().getKey(), "{}");
        } else {
            serve(exchange, path.replace("/v2/shop/web/", ""));
        }
    }

    private void serve(HttpExchange exchange, String path) throws IOException {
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
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    @Override
    public void close() {
        server.stop(0);
        other.stop(0);
    }
}
