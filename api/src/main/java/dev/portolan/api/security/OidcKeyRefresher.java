package dev.portolan.api.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.nimbusds.jose.jwk.JWKSet;

import dev.portolan.api.outbound.OutboundHttp;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.Base64Text;
import dev.portolan.model.resource.Document;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Fetches an issuer's signing keys on its own thread (OpenID Connect Discovery 1.0): periodically,
 * and on demand with a pause between fetches. While the issuer is unreachable the last keys stay in
 * use.
 */
final class OidcKeyRefresher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OidcKeyRefresher.class);
    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(5);
    private static final Duration MIN_FETCH_INTERVAL = Duration.ofSeconds(1);
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_DOCUMENT_BYTES = 1 << 20;
    private static final int MAX_WAITING_REQUESTS = 256;

    private final String issuer;
    private final String caBundle;
    private final BlockingQueue<Waiter> pendingCallbacks =
            new LinkedBlockingQueue<>(MAX_WAITING_REQUESTS);
    private final Thread thread = Thread.ofVirtual().name("oidc-keys").unstarted(this::run);
    private volatile JWKSet keys = new JWKSet();

    private record Waiter(String client, Runnable callback) {}

    OidcKeyRefresher(OidcOptions options) {
        issuer = options.issuerUrl().toString();
        caBundle = options.caFile().map(OidcKeyRefresher::readBundle).orElse("");
        thread.start();
    }

    /** An invalid file fails the start, and not each fetch. */
    private static String readBundle(Path file) {
        String pem = PrivateFiles.read(file);
        var _ = Pem.parseCertificates(file.toString(), pem);
        return Base64Text.encode(pem);
    }

    JWKSet keys() {
        return keys;
    }

    /**
     * Requests a fetch and runs the callback after it, even if it fails. Returns false if too many
     * callbacks are pending. In a full queue, a client displaces a callback of one that has more,
     * which then runs at once.
     */
    synchronized boolean refresh(String client, Runnable callback) {
        if (pendingCallbacks.remainingCapacity() == 0) {
            List<Waiter> waiters = List.copyOf(pendingCallbacks);
            Multiset<String> clients =
                    HashMultiset.create(Lists.transform(waiters, Waiter::client));
            waiters.stream()
                    .max(Comparator.comparingInt(waiter -> clients.count(waiter.client())))
                    .filter(busiest -> clients.count(busiest.client()) > clients.count(client) + 1)
                    .filter(pendingCallbacks::remove)
                    .ifPresent(displaced -> displaced.callback().run());
        }
        return pendingCallbacks.offer(new Waiter(client, callback));
    }

    private void run() {
        List<Waiter> callbacks = new ArrayList<>();
        try {
            while (true) {
                pendingCallbacks.drainTo(callbacks);
                fetchKeys();
                callbacks.forEach(waiter -> waiter.callback().run());
                callbacks.clear();
                Thread.sleep(MIN_FETCH_INTERVAL);
                Optional.ofNullable(
                                pendingCallbacks.poll(
                                        REFRESH_INTERVAL.toSeconds(), TimeUnit.SECONDS))
                        .ifPresent(callbacks::add);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void fetchKeys() {
        try {
            String url = issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration";
            Document discovery = Document.parse(get(url));
            if (!discovery.text("issuer").equals(issuer)) {
                throw new IOException(
                        "the discovery document is for the issuer " + discovery.at("issuer"));
            }
            keys = JWKSet.parse(get(discovery.text("jwks_uri"))).toPublicJWKSet();
        } catch (IOException | ParseException | RuntimeException e) {
            if (!thread.isInterrupted()) {
                LOG.warn(
                        "event=oidc-keys-not-fetched issuer={} reason=\"{}\"",
                        issuer,
                        e.toString());
            }
        }
    }

    private String get(String url) throws IOException {
        try {
            var request = HttpRequest.newBuilder(URI.create(url)).timeout(FETCH_TIMEOUT).build();
            HttpResponse<byte[]> response =
                    OutboundHttp.download(request, caBundle, MAX_DOCUMENT_BYTES);
            if (response.statusCode() != 200) {
                throw new IOException("the response has the status " + response.statusCode());
            }
            return new String(response.body(), UTF_8);
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("'" + url + "': " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
