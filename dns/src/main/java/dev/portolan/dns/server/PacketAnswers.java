package dev.portolan.dns.server;

import dev.portolan.dns.plugin.Transport;
import dev.portolan.dns.wire.QueryDecoder;
import dev.portolan.dns.wire.ReplyEncoder;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * A responder that answers query packets like a listener, but without sockets and without applying {@link UdpSettings}. Calls may block. After the listener closes, its last configuration stays in use. Thread-safe.
 */
public final class PacketAnswers {
    private final Responder responder;
    private final InetSocketAddress local;
    private final Encoders encoders = new Encoders();

    PacketAnswers(Responder responder, InetSocketAddress local) {
        this.responder = responder;
        this.local = local;
    }

    /**
 * A consumer of response messages.
 */
    @FunctionalInterface
    public interface Output {
        /**
 * Receives one message, without the TCP length prefix.
 * @param buffer valid only during this call
 */
        void write(byte[] buffer, int length) throws IOException;
    }

    /**
 * Answers a query with at most one message, or with several for a zone transfer over TCP.
 * @throws IOException if the output fails
 */
    public void answer(byte[] packet, InetSocketAddress client, Transport transport, Output output)
            throws IOException {
        long received = System.nanoTime();
        ReplyEncoder encoder = encoders.take();
        try {
            QueryDecoder.Result decoded = QueryDecoder.decode(packet, packet.length);
            Optional<Responder.Prepared> readable =
                    responder.prepare(decoded, client, local, transport);
            if (readable.isPresent() && transport == Transport.TCP && readable.get().isTransfer()) {
                responder.transfer(
                        readable.get(),
                        packet.length,
                        received,
                        encoder,
                        length -> output.write(encoder.buffer(), length));
                return;
            }
            int length =
                    readable.isEmpty()
                            ? responder.unreadable(decoded, encoder)
                            : responder.answer(
                                    readable.get(), packet.length, received, transport, encoder);
            if (length > 0) {
                output.write(encoder.buffer(), length);
            }
        } finally {
            encoders.giveBack(encoder);
        }
    }
}
