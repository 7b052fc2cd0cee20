package dev.portolan.dns.server;

import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.wire.QueryDecoder;
import dev.portolan.dns.wire.ReplyEncoder;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A responder that answers query packets like a listener, but without sockets, and without the
 * cookies and rate limit of {@link UdpSettings}. Calls may block. After the listener closes, its
 * last configuration stays in use. Thread-safe.
 */
public final class InProcessResponder {
    private final QueryResponder responder;
    private final InetSocketAddress local;
    private final EncoderPool encoders = new EncoderPool();

    InProcessResponder(QueryResponder responder, InetSocketAddress local) {
        this.responder = responder;
        this.local = local;
    }

    /** A consumer of response messages. */
    @FunctionalInterface
    public interface Output {
        /**
         * Receives one message, without the TCP length prefix.
         *
         * @param buffer valid only during this call
         */
        void write(byte[] buffer, int length) throws IOException;
    }

    /**
     * Returns true if the server block for a query serves its name from the service catalog. Sends
     * no query.
     */
    public boolean servesFromCatalog(
            byte[] packet, InetSocketAddress client, DnsTransport transport) {
        return responder
                .prepare(QueryDecoder.decode(packet, packet.length), client, local, transport)
                .flatMap(QueryResponder.RoutedQuery::route)
                .filter(route -> route.chain().servesFromCatalog(route.request().query().name()))
                .isPresent();
    }

    /**
     * Answers a query with at most one message, or with several for a zone transfer over TCP.
     *
     * @throws IOException if the output fails
     */
    public void answer(
            byte[] packet, InetSocketAddress client, DnsTransport transport, Output output)
            throws IOException {
        answer(packet, client, transport, UnaryOperator.identity(), output);
    }

    /**
     * Like {@link #answer}, but no plugin looks up a further name, such as the target of an alias.
     */
    public void answerWithoutLookups(
            byte[] packet, InetSocketAddress client, DnsTransport transport, Output output)
            throws IOException {
        answer(packet, client, transport, QueryResponder.RoutedQuery::withoutLookups, output);
    }

    private void answer(
            byte[] packet,
            InetSocketAddress client,
            DnsTransport transport,
            UnaryOperator<QueryResponder.RoutedQuery> restriction,
            Output output)
            throws IOException {
        long receivedNanos = System.nanoTime();
        ReplyEncoder encoder = encoders.acquire();
        try {
            QueryDecoder.Result decoded = QueryDecoder.decode(packet, packet.length);
            Optional<QueryResponder.RoutedQuery> maybeRouted =
                    responder.prepare(decoded, client, local, transport).map(restriction);
            if (maybeRouted.isPresent()
                    && transport == DnsTransport.TCP
                    && maybeRouted.get().isTransfer()) {
                responder.transfer(
                        maybeRouted.get(),
                        packet.length,
                        receivedNanos,
                        encoder,
                        length -> output.write(encoder.buffer(), length));
                return;
            }
            int length =
                    maybeRouted.isEmpty()
                            ? responder.encodeError(decoded, encoder)
                            : responder.answer(
                                    maybeRouted.get(),
                                    packet.length,
                                    receivedNanos,
                                    transport,
                                    encoder);
            if (length > 0) {
                output.write(encoder.buffer(), length);
            }
        } finally {
            encoders.release(encoder);
        }
    }
}
