package dev.portolan.dns.server;

import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The request handler for DNS over HTTPS (RFC 8484): {@code GET /dns-query?dns=...} and {@code POST
 * /dns-query}. Errors use CoreDNS's status codes.
 */
final class DnsOverHttpsHandler implements Handler<HttpServerRequest> {
    private static final String PATH = "/dns-query";
    private static final String CONTENT_TYPE = "application/dns-message";

    /** The HTTP cache lifetime of a response without records. */
    private static final long DEFAULT_MAX_AGE_SECONDS = 5;

    private final HttpQueryResponder responder;
    private final String server;
    private final MeterRegistry registry;
    private final Map<Integer, Counter> responses = new ConcurrentHashMap<>();

    /**
     * Creates a handler.
     *
     * @param server the listener label, for metrics
     */
    DnsOverHttpsHandler(HttpQueryResponder responder, String server, MeterRegistry registry) {
        this.responder = responder;
        this.server = server;
        this.registry = registry;
    }

    @Override
    public void handle(HttpServerRequest request) {
        if (!PATH.equals(request.path())) {
            sendError(request, 404, "");
        } else if (request.method().equals(HttpMethod.GET)) {
            handleGet(request);
        } else if (request.method().equals(HttpMethod.POST)) {
            handlePost(request);
        } else {
            sendError(request, 400, "method not allowed: " + request.method());
        }
    }

    private void handleGet(HttpServerRequest request) {
        List<String> values = request.params().getAll("dns");
        if (values.size() != 1) {
            sendError(
                    request,
                    400,
                    values.isEmpty()
                            ? "no 'dns' query parameter found"
                            : "multiple 'dns' query values found");
            return;
        }
        byte[] query;
        try {
            query = Base64.getUrlDecoder().decode(values.getFirst());
        } catch (IllegalArgumentException e) {
            sendError(request, 400, "'dns' is not base64url");
            return;
        }
        answer(request, query);
    }

    /** A body that is too long is read to its end and discarded. */
    private void handlePost(HttpServerRequest request) {
        Buffer body = Buffer.buffer();
        request.handler(chunk -> {
            int remaining = HttpQueryResponder.MAX_QUERY_BYTES + 1 - body.length();
            body.appendBuffer(chunk, 0, Math.min(remaining, chunk.length()));
        });
        request.endHandler(end -> {
            if (body.length() > HttpQueryResponder.MAX_QUERY_BYTES) {
                sendError(
                        request,
                        400,
                        "a query may have at most "
                                + HttpQueryResponder.MAX_QUERY_BYTES
                                + " bytes");
            } else {
                answer(request, body.getBytes());
            }
        });
    }

    private void answer(HttpServerRequest request, byte[] query) {
        responder
                .answer(query, request.connection(), request.headers())
                .onSuccess(result -> {
                    switch (result) {
                        case HttpQueryResponder.Result.Message message -> {
                            if (!responder.trySend(
                                    request.connection(), message, () -> reply(request, message))) {
                                sendError(request, 429, "too many unread replies");
                            }
                        }
                        case HttpQueryResponder.Result.NoResponse _ ->
                                sendError(request, 500, "No response");
                        case HttpQueryResponder.Result.InvalidQuery _ ->
                                sendError(request, 400, "not a DNS query");
                    }
                });
    }

    private Future<Void> reply(
            HttpServerRequest request, HttpQueryResponder.Result.Message message) {
        count(200);
        return request.response()
                .putHeader("content-type", CONTENT_TYPE)
                .putHeader("cache-control", "max-age=" + maxAgeSeconds(message.reply()))
                .end(message.bytes());
    }

    private void sendError(HttpServerRequest request, int status, String reason) {
        count(status);
        request.response()
                .setStatusCode(status)
                .putHeader("content-type", "text/plain; charset=utf-8")
                .end(reason + "\n");
    }

    /**
     * Returns the HTTP cache lifetime: the lowest TTL, capped by the SOA minimum for a negative
     * response (RFC 8484 §5.1, RFC 2308 §5).
     */
    static long maxAgeSeconds(Reply reply) {
        long minTtl = Long.MAX_VALUE;
        for (ResourceRecord record : reply.allRecords()) {
            minTtl = Math.min(minTtl, record.ttl());
            if (record.type() == RecordType.SOA && reply.answers().isEmpty()) {
                byte[] data = record.dataCopy();
                long minimum = ByteBuffer.wrap(data).getInt(data.length - 4) & 0xffff_ffffL;
                minTtl = Math.min(minTtl, minimum);
            }
        }
        return minTtl == Long.MAX_VALUE ? DEFAULT_MAX_AGE_SECONDS : minTtl;
    }

    private void count(int status) {
        responses.computeIfAbsent(status, this::counter).increment();
    }

    private Counter counter(int status) {
        return Counter.builder("coredns_dns_https_responses")
                .description("Number of DNS over HTTPS responses by HTTP status.")
                .tag("server", server)
                .tag("status", Integer.toString(status))
                .register(registry);
    }
}
