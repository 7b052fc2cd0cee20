package dev.portolan.dns.plugin.dnstap;

import com.google.protobuf.CodedOutputStream;

import dev.portolan.dns.plugin.Transport;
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
 * Encodes exchanges as dnstap protobuf messages. The embedded DNS messages are re-encoded here, so that serving threads need not retain their buffers. Not thread-safe.
 * @see <a href="https://github.com/dnstap/dnstap.pb/blob/master/dnstap.proto">dnstap.proto</a>
 */
final class TapEncoder {
    /**
 * Field numbers of the protobuf type {@code Dnstap}.
 */
    private static final int IDENTITY = 1;

    private static final int VERSION = 2;
    private static final int EXTRA = 3;
    private static final int MESSAGE = 14;
    private static final int TYPE = 15;
    private static final int TYPE_MESSAGE = 1;

    /**
 * Field numbers of the protobuf type {@code Message}.
 */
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

    private final TapSettings settings;
    private final ReplyEncoder replies = new ReplyEncoder();

    TapEncoder(TapSettings settings) {
        this.settings = settings;
    }

    /**
 * A consumer of encoded dnstap messages.
 */
    @FunctionalInterface
    interface Output {
        void write(byte[] message) throws IOException;
    }

    void encode(Tapped tapped, Output output) throws IOException {
        boolean client = tapped instanceof Tapped.ByClient;
        MessageType asked = client ? MessageType.CLIENT_QUERY : MessageType.FORWARDER_QUERY;
        if (settings.types().contains(asked)) {
            output.write(outer(tapped, inner(tapped, asked, new byte[0])));
        }
        MessageType answered =
                client ? MessageType.CLIENT_RESPONSE : MessageType.FORWARDER_RESPONSE;
        if (tapped.reply().isPresent() && settings.types().contains(answered)) {
            answer(tapped, tapped.reply().get(), answered, output);
        }
    }

    /**
 * Writes the dnstap message for a response. With {@code full}, a zone transfer yields one per DNS message.
 */
    private void answer(Tapped tapped, Reply reply, MessageType type, Output output)
            throws IOException {
        Query query = tapped.query();
        if (!settings.full()) {
            output.write(outer(tapped, inner(tapped, type, new byte[0])));
            return;
        }
        boolean isTransfer = query.type() == RecordType.AXFR || query.type() == RecordType.IXFR;
        if (!isTransfer || reply.answers().isEmpty()) {
            int length = replies.encode(query, reply, limit(tapped));
            output.write(outer(tapped, inner(tapped, type, encoded(length))));
            return;
        }
        Reply part = reply;
        int sent = 0;
        while (sent < reply.answers().size()) {
            int length = replies.encodePart(query, part, sent);
            if (replies.answerCount() == 0) {
                return;
            }
            sent += replies.answerCount();
            output.write(outer(tapped, inner(tapped, type, encoded(length))));
            if (part.seal().isPresent()) {
                part = part.with(part.seal().get().following(replies.buffer(), length));
            }
        }
    }

    private byte[] encoded(int length) {
        return Arrays.copyOf(replies.buffer(), length);
    }

    private static int limit(Tapped tapped) {
        boolean cut =
                tapped instanceof Tapped.ByClient client
                        && client.request().transport() == Transport.UDP;
        return cut ? tapped.query().udpLimit() : ReplyEncoder.MAX_MESSAGE;
    }

    private byte[] outer(Tapped tapped, byte[] message) throws IOException {
        var bytes = new ByteArrayOutputStream(message.length + 64);
        var output = CodedOutputStream.newInstance(bytes);
        if (!settings.identity().isEmpty()) {
            output.writeString(IDENTITY, settings.identity());
        }
        if (!settings.version().isEmpty()) {
            output.writeString(VERSION, settings.version());
        }
        if (!tapped.extra().isEmpty()) {
            output.writeString(EXTRA, tapped.extra());
        }
        output.writeByteArray(MESSAGE, message);
        output.writeEnum(TYPE, TYPE_MESSAGE);
        output.flush();
        return bytes.toByteArray();
    }

    /**
 * Encodes the protobuf type {@code Message}.
 * @param response the DNS response in wire format, or an empty array to omit it
 */
    private byte[] inner(Tapped tapped, MessageType type, byte[] response) throws IOException {
        var bytes = new ByteArrayOutputStream(response.length + 128);
        var output = CodedOutputStream.newInstance(bytes);
        output.writeEnum(MESSAGE_TYPE, type.number());
        peers(output, tapped);
        time(output, tapped.start(), QUERY_SECONDS, QUERY_NANOS);
        switch (type) {
            case CLIENT_RESPONSE, FORWARDER_RESPONSE -> {
                time(output, tapped.end(), RESPONSE_SECONDS, RESPONSE_NANOS);
                if (response.length > 0) {
                    output.writeByteArray(RESPONSE_MESSAGE, response);
                }
            }
            default -> {
                if (settings.full()) {
                    output.writeByteArray(QUERY_MESSAGE, QueryMessage.of(tapped.query()));
                }
            }
        }
        output.flush();
        return bytes.toByteArray();
    }

    /**
 * Writes the protocol, addresses and ports. An upstream appears both as the response address, as dnstap specifies, and as the query address, as in CoreDNS.
 */
    private static void peers(CodedOutputStream output, Tapped tapped) throws IOException {
        InetSocketAddress asker;
        InetSocketAddress asked;
        int protocol;
        switch (tapped) {
            case Tapped.ByClient client -> {
                asker = client.request().client();
                asked = client.request().arrival().local();
                protocol = protocol(client);
            }
            case Tapped.ByForwarder forwarder -> {
                asker = forwarder.upstream().address();
                asked = forwarder.upstream().address();
                protocol = forwarder.upstream().overTcp() ? TCP : UDP;
            }
        }
        byte[] from = asker.getAddress().getAddress();
        output.writeEnum(SOCKET_FAMILY, from.length == 4 ? 1 : 2);
        output.writeEnum(SOCKET_PROTOCOL, protocol);
        output.writeByteArray(QUERY_ADDRESS, from);
        boolean isKnown = !asked.getAddress().isAnyLocalAddress();
        if (isKnown) {
            output.writeByteArray(RESPONSE_ADDRESS, asked.getAddress().getAddress());
        }
        output.writeUInt32(QUERY_PORT, asker.getPort());
        output.writeUInt32(RESPONSE_PORT, asked.getPort());
    }

    private static int protocol(Tapped.ByClient client) {
        String server = client.request().server();
        if (server.startsWith("tls:")) {
            return DNS_OVER_TLS;
        }
        if (server.startsWith("https:")) {
            return DNS_OVER_HTTPS;
        }
        return client.request().transport() == Transport.UDP ? UDP : TCP;
    }

    private static void time(CodedOutputStream output, Instant time, int seconds, int nanos)
            throws IOException {
        output.writeUInt64(seconds, time.getEpochSecond());
        output.writeFixed32(nanos, time.getNano());
    }
}
