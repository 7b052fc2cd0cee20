package dev.portolan.chaos.tenants;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/** One user's API client, which sends its requests to the nodes round-robin. Not thread-safe. */
final class TenantClient implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Far shorter than any Retry-After, which an attacker would ignore. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private static final Duration MAX_THROTTLING = Duration.ofMinutes(2);

    private final HttpClient http;
    private final List<Integer> ports;
    private final String token;
    private final boolean retriesThrottled;
    private int requests;
    private int throttled;

    /** A response. Its checks throw {@link IllegalStateException}. */
    record Response(int status, String body) {
        Document json() {
            return Document.parse(body);
        }

        Response expect(Integer... statuses) {
            if (!List.of(statuses).contains(status)) {
                throw new IllegalStateException(
                        "expected HTTP %s, got %d: %s"
                                .formatted(
                                        List.of(statuses),
                                        status,
                                        MessageText.abbreviate(body, 300)));
            }
            return this;
        }

        void expectBodyContains(String text) {
            if (!body.contains(text)) {
                throw new IllegalStateException(
                        "expected \"%s\" in %s".formatted(text, MessageText.abbreviate(body, 300)));
            }
        }
    }

    TenantClient(SSLContext tls, List<Integer> ports, String token, boolean retriesThrottled) {
        this.http = HttpClient.newBuilder().sslContext(tls).connectTimeout(TIMEOUT).build();
        this.ports = ports;
        this.token = token;
        this.retriesThrottled = retriesThrottled;
    }

    String token() {
        return token;
    }

    int throttled() {
        return throttled;
    }

    Response get(String path) throws IOException, InterruptedException {
        return send("GET", path, "application/json", "");
    }

    Response delete(String path) throws IOException, InterruptedException {
        return send("DELETE", path, "application/json", "");
    }

    Response create(TenantObject object) throws IOException, InterruptedException {
        return send("POST", object.collection(), "application/json", object.json());
    }

    Response merge(TenantObject object) throws IOException, InterruptedException {
        return send("PATCH", object.path(), "application/merge-patch+json", object.json());
    }

    Response send(String method, String path, String contentType, String body)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + MAX_THROTTLING.toNanos();
        while (true) {
            var request =
                    request(nextPort(), path)
                            .header("Content-Type", contentType)
                            .method(method, HttpRequest.BodyPublishers.ofString(body))
                            .build();
            HttpResponse<String> response =
                    http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 429
                    || !retriesThrottled
                    || System.nanoTime() - deadline > 0) {
                return new Response(response.statusCode(), response.body());
            }
            throttled++;
            Thread.sleep(RETRY_DELAY);
        }
    }

    /**
     * Watches a collection from a revision until a line contains {@code text}, for at most {@link
     * #TIMEOUT}.
     */
    void watchUntil(String collection, String revision, String text)
            throws IOException, InterruptedException {
        String path =
                collection
                        + "?watch=true&timeoutSeconds="
                        + TIMEOUT.toSeconds()
                        + "&resourceVersion="
                        + revision;
        // Use the node of the previous request, which is certain to have the revision.
        var response =
                http.send(
                        request(ports.get(requests % ports.size()), path).build(),
                        HttpResponse.BodyHandlers.ofLines());
        try (Stream<String> lines = response.body()) {
            if (lines.noneMatch(line -> line.contains(text))) {
                throw new IOException(
                        "the watch of %s ended with HTTP %d before %s"
                                .formatted(collection, response.statusCode(), text));
            }
        }
    }

    /**
     * Calls a gRPC method with an empty message. Returns the status of a call that is refused at
     * once.
     */
    Optional<String> grpcRefusal(int port, String method) throws IOException, InterruptedException {
        var request =
                request(port, method)
                        .header("Content-Type", "application/grpc")
                        .header("TE", "trailers")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[5]))
                        .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding())
                .headers()
                .firstValue("grpc-status");
    }

    private int nextPort() {
        requests++;
        return ports.get(requests % ports.size());
    }

    private HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + token);
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
