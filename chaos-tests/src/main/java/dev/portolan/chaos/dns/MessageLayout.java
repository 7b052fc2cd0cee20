package dev.portolan.chaos.dns;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * The section boundaries of a DNS message (RFC 1035 §4.1), parsed independently of the server's
 * decoder. Names are skipped without following compression pointers.
 *
 * @param questionEnd the offset at which the records begin
 * @param udpPayloadSize the size in bytes that the first OPT record advertises
 * @param optRecords the number of OPT records in the additional section
 * @param end the offset after the last record
 */
record MessageLayout(
        int questions, int questionEnd, OptionalInt udpPayloadSize, int optRecords, int end) {
    static final int HEADER_BYTES = 12;
    private static final int OPT = 41;

    /** Parses a message, or returns empty if it is shorter than its section counts require. */
    static Optional<MessageLayout> parse(byte[] message) {
        try {
            return Optional.of(new Parser(message).parse());
        } catch (ArrayIndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    static int unsignedShort(byte[] message, int offset) {
        return (message[offset] & 0xff) << 8 | (message[offset + 1] & 0xff);
    }

    private static final class Parser {
        private final byte[] message;
        private int offset = HEADER_BYTES;

        private Parser(byte[] message) {
            this.message = message;
        }

        private MessageLayout parse() {
            int questions = unsignedShort(message, 4);
            for (int i = 0; i < questions; i++) {
                skipName();
                skip(4);
            }
            int questionEnd = offset;
            int firstAdditional = unsignedShort(message, 6) + unsignedShort(message, 8);
            int records = firstAdditional + unsignedShort(message, 10);
            int optRecords = 0;
            OptionalInt udpPayloadSize = OptionalInt.empty();
            for (int i = 0; i < records; i++) {
                skipName();
                int typeOffset = offset;
                skip(10);
                skip(unsignedShort(message, typeOffset + 8));
                if (unsignedShort(message, typeOffset) == OPT && i >= firstAdditional) {
                    optRecords++;
                    if (udpPayloadSize.isEmpty()) {
                        udpPayloadSize = OptionalInt.of(unsignedShort(message, typeOffset + 2));
                    }
                }
            }
            return new MessageLayout(questions, questionEnd, udpPayloadSize, optRecords, offset);
        }

        private void skipName() {
            while (true) {
                int length = message[offset] & 0xff;
                if (length >= 0xc0) {
                    skip(2);
                    return;
                }
                skip(1 + length);
                if (length == 0) {
                    return;
                }
            }
        }

        private void skip(int count) {
            offset += count;
            if (offset > message.length) {
                throw new ArrayIndexOutOfBoundsException(offset);
            }
        }
    }
}
