package dev.portolan.chaos.dns;

import dev.portolan.dns.plugin.Transport;

import org.xbill.DNS.Message;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The invariants that every DNS response must satisfy, however malformed the query is.
 */
final class ReplyRules {
    private static final int HEADER = MessageOutline.HEADER;
    private static final int LEAST = 512;

    /**
 * The largest UDP payload over IPv4.
 */
    private static final int LONGEST_UDP = 65_507;

    private static final int RESPONSE = 0x80;
    private static final int OPCODE = 0x78;

    private ReplyRules() {}

    /**
 * Returns the first violation in the responses to one packet, or empty if they are valid.
 */
    static Optional<String> broken(byte[] packet, Transport transport, List<byte[]> replies) {
        boolean isQuery = packet.length >= HEADER && (packet[2] & RESPONSE) == 0;
        if (!isQuery) {
            return replies.isEmpty()
                    ? Optional.empty()
                    : Optional.of("a response to a packet that is not a query");
        }
        if (replies.isEmpty()) {
            return Optional.of("no response");
        }
        if (transport == Transport.UDP && replies.size() > 1) {
            return Optional.of(replies.size() + " responses over UDP");
        }
        return replies.stream()
                .map(reply -> broken(packet, transport, reply))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> broken(byte[] packet, Transport transport, byte[] reply) {
        Optional<MessageOutline> outline = MessageOutline.of(reply);
        if (outline.isEmpty() || outline.get().end() != reply.length) {
            return Optional.of("the response's section counts do not match its length");
        }
        try {
            new Message(reply);
        } catch (IOException | RuntimeException e) {
            return Optional.of("the response cannot be decoded: " + e);
        }
        if (reply[0] != packet[0] || reply[1] != packet[1]) {
            return Optional.of("the response has a different ID");
        }
        if ((reply[2] & RESPONSE) == 0 || (reply[2] & OPCODE) != (packet[2] & OPCODE)) {
            return Optional.of("the response has the wrong QR bit or opcode");
        }
        return brokenParts(packet, transport, reply, outline.get());
    }

    private static Optional<String> brokenParts(
            byte[] packet, Transport transport, byte[] reply, MessageOutline outline) {
        Optional<MessageOutline> asked = MessageOutline.of(packet);
        int end = outline.questionEnd();
        boolean sameQuestion =
                end <= packet.length && Arrays.equals(packet, HEADER, end, reply, HEADER, end);
        if (outline.questions() > 1 || (outline.questions() == 1 && !sameQuestion)) {
            return Optional.of("the response has a different question");
        }
        if (outline.questions() == 0 && reply.length > HEADER) {
            return Optional.of("the response has records but no question");
        }
        boolean knowsEdns = asked.isPresent() && asked.get().payload().isPresent();
        if (outline.options() > (knowsEdns ? 1 : 0)) {
            return Optional.of("the response has an unsolicited OPT record");
        }
        int taken = knowsEdns ? asked.get().payload().getAsInt() : 0;
        int allowed = transport == Transport.TCP ? 0xffff : Math.clamp(taken, LEAST, LONGEST_UDP);
        return reply.length > allowed
                ? Optional.of("the response has " + reply.length + " bytes, but only " + allowed + " are allowed")
                : Optional.empty();
    }
}
