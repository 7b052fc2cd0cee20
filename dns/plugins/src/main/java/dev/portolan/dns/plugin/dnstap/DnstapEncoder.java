package dev.portolan.dns.plugin.dnstap;

import com.google.protobuf.ByteString;

import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.dnstap.proto.Dnstap;
import dev.portolan.dns.plugin.dnstap.proto.Message;
import dev.portolan.dns.plugin.dnstap.proto.SocketFamily;
import dev.portolan.dns.plugin.dnstap.proto.SocketProtocol;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.QueryEncoder;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ReplyEncoder;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;

/**
 * Encodes exchanges as dnstap protobuf messages. The embedded DNS messages are re-encoded here, so
 * that serving threads need not retain their buffers. Not thread-safe.
 *
 * @see <a href="https://github.com/dnstap/dnstap.pb/blob/master/dnstap.proto">dnstap.proto</a>
 */
final class DnstapEncoder {
    private final DnstapSettings settings;
    private final ReplyEncoder responseEncoder = new ReplyEncoder();

    DnstapEncoder(DnstapSettings settings) {
        this.settings = settings;
    }

    /** A consumer of encoded dnstap messages. */
    @FunctionalInterface
    interface Output {
        void write(byte[] message) throws IOException;
    }

    void encode(DnstapEvent event, Output output) throws IOException {
        boolean isClient = event instanceof DnstapEvent.ClientExchange;
        Message.Type queryType =
                isClient ? Message.Type.CLIENT_QUERY : Message.Type.FORWARDER_QUERY;
        if (settings.types().contains(queryType)) {
            Message.Builder message = newMessage(event, queryType);
            if (settings.full()) {
                message.setQueryMessage(ByteString.copyFrom(QueryEncoder.encode(event.query())));
            }
            output.write(envelope(event, message));
        }
        Message.Type responseType =
                isClient ? Message.Type.CLIENT_RESPONSE : Message.Type.FORWARDER_RESPONSE;
        if (event.reply().isPresent() && settings.types().contains(responseType)) {
            encodeResponse(event, event.reply().get(), responseType, output);
        }
    }

    /**
     * Writes the dnstap message for a response. With {@code full}, a zone transfer yields one per
     * DNS message.
     */
    private void encodeResponse(DnstapEvent event, Reply reply, Message.Type type, Output output)
            throws IOException {
        Query query = event.query();
        Instant end = event.end();
        Message.Builder message =
                newMessage(event, type)
                        .setResponseTimeSec(end.getEpochSecond())
                        .setResponseTimeNsec(end.getNano());
        if (!settings.full()) {
            output.write(envelope(event, message));
            return;
        }
        if (!query.isTransfer() || reply.answers().isEmpty()) {
            int length = responseEncoder.encode(query, reply, maxResponseBytes(event));
            output.write(envelope(event, message.setResponseMessage(copyEncoded(length))));
            return;
        }
        Reply part = reply;
        int sentRecords = 0;
        while (sentRecords < reply.answers().size()) {
            int length = responseEncoder.encodeTransferPart(query, part, sentRecords);
            if (responseEncoder.answerCount() == 0) {
                return;
            }
            sentRecords += responseEncoder.answerCount();
            output.write(envelope(event, message.setResponseMessage(copyEncoded(length))));
            if (part.signer().isPresent()) {
                part =
                        part.with(
                                part.signer()
                                        .get()
                                        .forNextMessage(responseEncoder.buffer(), length));
            }
        }
    }

    private ByteString copyEncoded(int length) {
        return ByteString.copyFrom(responseEncoder.buffer(), 0, length);
    }

    private static int maxResponseBytes(DnstapEvent event) {
        boolean overUdp =
                event instanceof DnstapEvent.ClientExchange client
                        && client.request().transport() == DnsTransport.UDP;
        return overUdp ? event.query().udpLimit() : ReplyEncoder.MAX_MESSAGE_BYTES;
    }

    private byte[] envelope(DnstapEvent event, Message.Builder message) {
        Dnstap.Builder envelope =
                Dnstap.newBuilder().setType(Dnstap.Type.MESSAGE).setMessage(message);
        if (!settings.identity().isEmpty()) {
            envelope.setIdentity(ByteString.copyFromUtf8(settings.identity()));
        }
        if (!settings.version().isEmpty()) {
            envelope.setVersion(ByteString.copyFromUtf8(settings.version()));
        }
        if (!event.extra().isEmpty()) {
            envelope.setExtra(ByteString.copyFromUtf8(event.extra()));
        }
        return envelope.build().toByteArray();
    }

    /**
     * Starts a message with the fields that queries and responses share. An upstream appears both
     * as the response address, as dnstap specifies, and as the query address, as in CoreDNS.
     */
    private static Message.Builder newMessage(DnstapEvent event, Message.Type type) {
        Message.Builder message =
                switch (event) {
                    case DnstapEvent.ClientExchange _ ->
                            withAddresses(
                                            event.request().client(),
                                            event.request().connectionInfo().local())
                                    .setSocketProtocol(protocol(event.request()));
                    case DnstapEvent.UpstreamExchange exchange -> {
                        UpstreamObserver.Peer peer = exchange.upstream();
                        yield withAddresses(peer.address(), peer.address())
                                .setSocketProtocol(
                                        peer.overTcp() ? SocketProtocol.TCP : SocketProtocol.UDP);
                    }
                };
        Instant start = event.start();
        return message.setType(type)
                .setQueryTimeSec(start.getEpochSecond())
                .setQueryTimeNsec(start.getNano());
    }

    private static Message.Builder withAddresses(
            InetSocketAddress initiator, InetSocketAddress responder) {
        byte[] address = initiator.getAddress().getAddress();
        Message.Builder message =
                Message.newBuilder()
                        .setSocketFamily(
                                address.length == 4 ? SocketFamily.INET : SocketFamily.INET6)
                        .setQueryAddress(ByteString.copyFrom(address))
                        .setQueryPort(initiator.getPort())
                        .setResponsePort(responder.getPort());
        if (!responder.getAddress().isAnyLocalAddress()) {
            message.setResponseAddress(ByteString.copyFrom(responder.getAddress().getAddress()));
        }
        return message;
    }

    private static SocketProtocol protocol(Request request) {
        if (request.server().startsWith("tls:")) {
            return SocketProtocol.DOT;
        }
        if (request.server().startsWith("https:")) {
            return SocketProtocol.DOH;
        }
        return request.transport() == DnsTransport.UDP ? SocketProtocol.UDP : SocketProtocol.TCP;
    }
}
