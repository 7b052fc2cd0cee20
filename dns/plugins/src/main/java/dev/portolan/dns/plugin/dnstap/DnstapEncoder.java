package dev.portolan.dns.plugin.dnstap;

import com.google.protobuf.CodedOutputStream;

import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ReplyEncoder;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Arrays;

/**
 * Encodes exchanges as dnstap protobuf messages. The embedded DNS messages are re-encoded here, so
 * that serving threads need not retain their buffers. Not thread-safe.
 *
 * @see <a href="https://github.com/dnstap/dnstap.pb/blob/master/dnstap.proto">dnstap.proto</a>
 */
final class DnstapEncoder {
    /** Field numbers of the protobuf type {@code Dnstap}. */
    private static final int IDENTITY = 1;

    private static final int VERSION = 2;
    private static final int EXTRA = 3;
    private static final int MESSAGE = 14;
    private static final int TYPE = 15;
    private static final int TYPE_MESSAGE = 1;

    /** Field numbers of the protobuf type {@code Message}. */
    private static final int MESSAGE_TYPE = 1;

    private static final int SOCKET_FAMILY = 2;
    private static final int SOCKET_PROTOCOL = 3;
    private static final int QUERY_ADDRESS = 4;
    private static final int RESPONSE_ADDRESS = 5;
    private static final int QUERY_PORT = 6;
    private static final int RESPONSE_PORT = 7;
    private static final int QUERY_SECONDS = 8;
    private static final int QUERY_NANOS = 9;
    private static final int QUERY_MESSAGE = 10;
    private static final int RESPONSE_SECONDS = 12;
    private static final int RESPONSE_NANOS = 13;
    private static final int RESPONSE_MESSAGE = 14;

    private static final int UDP = 1;
    private static final int TCP = 2;
    private static final int DNS_OVER_TLS = 3;
    private static final int DNS_OVER_HTTPS = 4;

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
        DnstapMessageType queryType =
                isClient ? DnstapMessageType.CLIENT_QUERY : DnstapMessageType.FORWARDER_QUERY;
        if (settings.types().contains(queryType)) {
            output.write(encodeEnvelope(event, encodeMessage(event, queryType, new byte[0])));
        }
        DnstapMessageType responseType =
                isClient ? DnstapMessageType.CLIENT_RESPONSE : DnstapMessageType.FORWARDER_RESPONSE;
        if (event.reply().isPresent() && settings.types().contains(responseType)) {
            encodeResponse(event, event.reply().get(), responseType, output);
        }
    }

    /**
     * Writes the dnstap message for a response. With {@code full}, a zone transfer yields one per
     * DNS message.
     */
    private void encodeResponse(
            DnstapEvent event, Reply reply, DnstapMessageType type, Output output)
            throws IOException {
        Query query = event.query();
        if (!settings.full()) {
            output.write(encodeEnvelope(event, encodeMessage(event, type, new byte[0])));
            return;
        }
        boolean isTransfer = query.type() == RecordType.AXFR || query.type() == RecordType.IXFR;
        if (!isTransfer || reply.answers().isEmpty()) {
            int length = responseEncoder.encode(query, reply, maxResponseBytes(event));
            output.write(encodeEnvelope(event, encodeMessage(event, type, copyEncoded(length))));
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
            output.write(encodeEnvelope(event, encodeMessage(event, type, copyEncoded(length))));
            if (part.signer().isPresent()) {
                part =
                        part.with(
                                part.signer()
                                        .get()
                                        .forNextMessage(responseEncoder.buffer(), length));
            }
        }
    }

    private byte[] copyEncoded(int length) {
        return Arrays.copyOf(responseEncoder.buffer(), length);
    }

    private static int maxResponseBytes(DnstapEvent event) {
        boolean overUdp =
                event instanceof DnstapEvent.ClientExchange client
                        && client.request().transport() == DnsTransport.UDP;
        return overUdp ? event.query().udpLimit() : ReplyEncoder.MAX_MESSAGE_BYTES;
    }

    private byte[] encodeEnvelope(DnstapEvent event, byte[] message) throws IOException {
        var bytes = new ByteArrayOutputStream(message.length + 64);
        var output = CodedOutputStream.newInstance(bytes);
        if (!settings.identity().isEmpty()) {
            output.writeString(IDENTITY, settings.identity());
        }
        if (!settings.version().isEmpty()) {
            output.writeString(VERSION, settings.version());
        }
        if (!event.extra().isEmpty()) {
            output.writeString(EXTRA, event.extra());
        }
        output.writeByteArray(MESSAGE, message);
        output.writeEnum(TYPE, TYPE_MESSAGE);
        output.flush();
        return bytes.toByteArray();
    }

    /**
     * Encodes the protobuf type {@code Message}.
     *
     * @param response the DNS response in wire format, or an empty array to omit it
     */
    private byte[] encodeMessage(DnstapEvent event, DnstapMessageType type, byte[] response)
            throws IOException {
        var bytes = new ByteArrayOutputStream(response.length + 128);
        var output = CodedOutputStream.newInstance(bytes);
        output.writeEnum(MESSAGE_TYPE, type.number());
        writeAddresses(output, event);
        writeTime(output, event.start(), QUERY_SECONDS, QUERY_NANOS);
        switch (type) {
            case CLIENT_RESPONSE, FORWARDER_RESPONSE -> {
                writeTime(output, event.end(), RESPONSE_SECONDS, RESPONSE_NANOS);
                if (response.length > 0) {
                    output.writeByteArray(RESPONSE_MESSAGE, response);
                }
            }
            default -> {
                if (settings.full()) {
                    output.writeByteArray(QUERY_MESSAGE, DnstapQueryEncoder.encode(event.query()));
                }
            }
        }
        output.flush();
        return bytes.toByteArray();
    }

    /**
     * Writes the protocol, addresses and ports. An upstream appears both as the response address,
     * as dnstap specifies, and as the query address, as in CoreDNS.
     */
    private static void writeAddresses(CodedOutputStream output, DnstapEvent event)
            throws IOException {
        InetSocketAddress initiator;
        InetSocketAddress responder;
        int protocol;
        switch (event) {
            case DnstapEvent.ClientExchange client -> {
                initiator = client.request().client();
                responder = client.request().connectionInfo().local();
                protocol = protocol(client);
            }
            case DnstapEvent.UpstreamExchange forwarder -> {
                initiator = forwarder.upstream().address();
                responder = forwarder.upstream().address();
                protocol = forwarder.upstream().overTcp() ? TCP : UDP;
            }
        }
        byte[] initiatorAddress = initiator.getAddress().getAddress();
        output.writeEnum(SOCKET_FAMILY, initiatorAddress.length == 4 ? 1 : 2);
        output.writeEnum(SOCKET_PROTOCOL, protocol);
        output.writeByteArray(QUERY_ADDRESS, initiatorAddress);
        boolean hasResponderAddress = !responder.getAddress().isAnyLocalAddress();
        if (hasResponderAddress) {
            output.writeByteArray(RESPONSE_ADDRESS, responder.getAddress().getAddress());
        }
        output.writeUInt32(QUERY_PORT, initiator.getPort());
        output.writeUInt32(RESPONSE_PORT, responder.getPort());
    }

    private static int protocol(DnstapEvent.ClientExchange client) {
        String server = client.request().server();
        if (server.startsWith("tls:")) {
            return DNS_OVER_TLS;
        }
        if (server.startsWith("https:")) {
            return DNS_OVER_HTTPS;
        }
        return client.request().transport() == DnsTransport.UDP ? UDP : TCP;
    }

    private static void writeTime(
            CodedOutputStream output, Instant time, int secondsField, int nanosField)
            throws IOException {
        output.writeUInt64(secondsField, time.getEpochSecond());
        output.writeFixed32(nanosField, time.getNano());
    }
}
