package dev.portolan.dns.plugin.dnstap;

import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;

import java.time.Instant;
import java.util.Optional;

/**
 * A finished DNS exchange queued for a collector. Becomes a dnstap query message and, if there was
 * a response, a response message.
 */
sealed interface DnstapEvent {
    Request request();

    /** Returns the time at which the exchange completed or failed. */
    Instant end();

    long durationNanos();

    /** Returns the value of the {@code extra} field for both messages. */
    String extra();

    Optional<Reply> reply();

    default Query query() {
        return request().query();
    }

    default Instant start() {
        return end().minusNanos(durationNanos());
    }

    /** An exchange between a client and this server. */
    record ClientExchange(DnsExchange exchange, Instant end, String extra) implements DnstapEvent {
        @Override
        public Request request() {
            return exchange.request();
        }

        @Override
        public long durationNanos() {
            return exchange.durationNanos();
        }

        @Override
        public Optional<Reply> reply() {
            return Optional.of(exchange.reply());
        }
    }

    /** An exchange between this server and an upstream. */
    record UpstreamExchange(
            Request request,
            UpstreamObserver.Peer upstream,
            Optional<Reply> reply,
            Instant end,
            long durationNanos,
            String extra)
            implements DnstapEvent {}
}
