package dev.portolan.chaos.dns;

import dev.portolan.dns.plugin.DnsTransport;

import org.xbill.DNS.Message;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The invariants that every DNS response must satisfy, however malformed the query is. */
final class ResponseInvariants {
    private static final int HEADER_BYTES = MessageLayout.HEADER_BYTES;
    private static final int MIN_UDP_PAYLOAD_BYTES = 512;

    /** The largest UDP payload over IPv4. */
    private static final int MAX_UDP_BYTES = 65_507;

    private static final int QR_BIT = 0x80;
    private static final int OPCODE_MASK = 0x78;

    private ResponseInvariants() {}

    /** Returns the first violation in the responses to one packet, or empty if they are valid. */
    static Optional<String> findViolation(
            byte[] packet, DnsTransport transport, List<byte[]> responses) {
        boolean isQuery = packet.length >= HEADER_BYTES && (packet[2] & QR_BIT) == 0;
        if (!isQuery) {
            return responses.isEmpty()
                    ? Optional.empty()
                    : Optional.of("a response to a packet that is not a query");
        }
        if (responses.isEmpty()) {
            return Optional.of("no response");
        }
        if (transport == DnsTransport.UDP && responses.size() > 1) {
            return Optional.of(responses.size() + " responses over UDP");
        }
        return responses.stream()
                .map(response -> findViolation(packet, transport, response))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> findViolation(
            byte[] packet, DnsTransport transport, byte[] response) {
        Optional<MessageLayout> layout = MessageLayout.parse(response);
        if (layout.isEmpty() || layout.get().end() != response.length) {
            return Optional.of("the response's section counts do not match its length");
        }
        try {
            new Message(response);
        } catch (IOException | RuntimeException e) {
            return Optional.of("the response cannot be decoded: " + e);
        }
        if (response[0] != packet[0] || response[1] != packet[1]) {
            return Optional.of("the response has a different ID");
        }
        if ((response[2] & QR_BIT) == 0
                || (response[2] & OPCODE_MASK) != (packet[2] & OPCODE_MASK)) {
            return Optional.of("the response has the wrong QR bit or opcode");
        }
        return findSectionViolation(packet, transport, response, layout.get());
    }

    private static Optional<String> findSectionViolation(
            byte[] packet, DnsTransport transport, byte[] response, MessageLayout layout) {
        Optional<MessageLayout> queryLayout = MessageLayout.parse(packet);
        int questionEnd = layout.questionEnd();
        boolean sameQuestion =
                questionEnd <= packet.length
                        && Arrays.equals(
                                packet,
                                HEADER_BYTES,
                                questionEnd,
                                response,
                                HEADER_BYTES,
                                questionEnd);
        if (layout.questions() > 1 || (layout.questions() == 1 && !sameQuestion)) {
            return Optional.of("the response has a different question");
        }
        if (layout.questions() == 0 && response.length > HEADER_BYTES) {
            return Optional.of("the response has records but no question");
        }
        boolean queryHasEdns =
                queryLayout.isPresent() && queryLayout.get().udpPayloadSize().isPresent();
        if (layout.optRecords() > (queryHasEdns ? 1 : 0)) {
            return Optional.of("the response has an unsolicited OPT record");
        }
        int advertisedBytes = queryHasEdns ? queryLayout.get().udpPayloadSize().getAsInt() : 0;
        int allowedBytes =
                transport == DnsTransport.TCP
                        ? 0xffff
                        : Math.clamp(advertisedBytes, MIN_UDP_PAYLOAD_BYTES, MAX_UDP_BYTES);
        return response.length > allowedBytes
                ? Optional.of(
                        "the response has "
                                + response.length
                                + " bytes, but only "
                                + allowedBytes
                                + " are allowed")
                : Optional.empty();
    }
}
