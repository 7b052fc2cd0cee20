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
 * The request handler for DNS over HTTPS (RFC 8484): {@code GET /dns-query?dns=...} and {@code POST /dns-query}. Errors use CoreDNS's status codes.
 */
final class HttpsQueries implements Handler<HttpServerRequest> {
    private static final String PATH = "/dns-query";
    private static final String MESSAGE = "application/dns-message";

    /**
 * The HTTP cache lifetime of a response without records.
 */
    private static final long WITHOUT_RECORDS = 5;

    private final HttpAnswers answers;
    private final String server;
    private final MeterRegistry registry;
    private final Map<Integer, Counter> responses = new ConcurrentHashMap<>();

    /**
 * Creates a handler.
 * @param server the listener label, for metrics
 */
    HttpsQueries(HttpAnswers answers, String server, MeterRegistry registry) {
        this.answers = answers;
        this.server = server;
        this.registry = registry;
    }

    @Override
    public void handle(HttpServerRequest request) {
        if (!PATH.equals(request.path())) {
            refuse(request, 404, "");
        } else if (request.method().equals(HttpMethod.GET)) {
            get(request);
        } else if (request.method().equals(HttpMethod.POST)) {
            post(request);
        } else {
            refuse(request, 400, "method not allowed: " + request.method());
        }
    }

    private void get(HttpServerRequest request) {
        List<String> given = request.params().getAll("dns");
        if (given.size() != 1) {
            refuse(
                    request,
                    400,
                    given.isEmpty()
                            ? "no 'dns' query parameter found"
                            : "multiple 'dns' query values found");
            return;
        }
        byte[] query;
        try {
            query = Base64.getUrlDecoder().decode(given.getFirst());
        } catch (IllegalArgumentException e) {
            refuse(request, 400, "'dns' is not base64url");
            return;
        }
        answer(request, query);
    }

    /** A body that is too long is read to its end and discarded. */
    private void post(HttpServerRequest request) {
        Buffer body = Buffer.buffer();
        request.handler(part -> {
            int room = HttpAnswers.MAX_QUERY_BYTES + 1 - body.length();
            body.appendBuffer(part, 0, Math.min(room, part.length()));
        });
        request.endHandler(end -> {
            if (body.length() > HttpAnswers.MAX_QUERY_BYTES) {
                refuse(
                        request,
                        400,
                        "a query may have at most " + HttpAnswers.MAX_QUERY_BYTES + " bytes");
            } else {
                answer(request, body.getBytes());
            }
        });
    }

    private void answer(HttpServerRequest request, byte[] query) {
        answers.answer(query, request.connection(), request.headers())
                .onSuccess(answer -> {
                    switch (answer) {
                        case HttpAnswers.Answer.Message message -> {
                            if (!answers.trySend(
                                    request.connection(), message, () -> reply(request, message))) {
                                refuse(request, 429, "too many unread replies");
                            }
                        }
                        case HttpAnswers.Answer.Silence _ -> refuse(request, 500, "No response");
                        case HttpAnswers.Answer.Unreadable _ ->
                                refuse(request, 400, "not a DNS query");
                    }
                });
    }

    private Future<Void> reply(HttpServerRequest request, HttpAnswers.Answer.Message message) {
        count(200);
        return request.response()
                .putHeader("content-type", MESSAGE)
                .putHeader("cache-control", "max-age=" + leastTtl(message.reply()))
                .end(message.bytes());
    }

    private void refuse(HttpServerRequest request, int status, String reason) {
        count(status);
        request.response()
                .setStatusCode(status)
                .putHeader("content-type", "text/plain; charset=utf-8")
                .end(reason + "\n");
    }

    /**
 * Returns the HTTP cache lifetime: the lowest TTL, capped by the SOA minimum for a negative response (RFC 8484 §5.1, RFC 2308 §5).
 */
    static long leastTtl(Reply reply) {
        long least = Long.MAX_VALUE;
        for (ResourceRecord record : reply.all()) {
            least = Math.min(least, record.ttl());
            if (record.type() == RecordType.SOA && reply.answers().isEmpty()) {
                byte[] data = record.dataCopy();
                long minimum = ByteBuffer.wrap(data).getInt(data.length - 4) & 0xffff_ffffL;
                least = Math.min(least, minimum);
            }
        }
        return least == Long.MAX_VALUE ? WITHOUT_RECORDS : least;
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
