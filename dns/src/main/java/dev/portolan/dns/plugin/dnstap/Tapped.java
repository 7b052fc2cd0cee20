package dev.portolan.dns.plugin.dnstap;

import dev.portolan.dns.plugin.Exchange;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;

import java.time.Instant;
import java.util.Optional;

/**
 * A finished DNS exchange queued for a collector. Becomes a dnstap query message and, if there was a response, a response message.
 */
sealed interface Tapped {
    Request request();

    /**
 * Returns the time at which the exchange completed or failed.
 */
    Instant end();

    long nanos();

    /**
 * Returns the value of the {@code extra} field for both messages.
 */
    String extra();

    Optional<Reply> reply();

    default Query query() {
        return request().query();
    }

    default Instant start() {
        return end().minusNanos(nanos());
    }

    /**
 * An exchange between a client and this server.
 */
    record ByClient(Exchange exchange, Instant end, String extra) implements Tapped {
        @Override
        public Request request() {
            return exchange.request();
        }

        @Override
        public long nanos() {
            return exchange.nanos();
        }

        @Override
        public Optional<Reply> reply() {
            return Optional.of(exchange.reply());
        }
    }

    /**
 * An exchange between this server and an upstream.
 */
    record ByForwarder(
            Request request,
            UpstreamTap.Peer upstream,
            Optional<Reply> reply,
            Instant end,
            long nanos,
            String extra)
            implements Tapped {}
}
