package dev.portolan.chaos.dns;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * The section boundaries of a DNS message (RFC 1035 §4.1), parsed independently of the server's decoder. Names are skipped without following compression pointers.
 * @param questionEnd the offset at which the records begin
 * @param payload the size in bytes that the first OPT record advertises
 * @param options the number of OPT records in the additional section
 * @param end the offset after the last record
 */
record MessageOutline(int questions, int questionEnd, OptionalInt payload, int options, int end) {
    static final int HEADER = 12;
    private static final int OPT = 41;

    /**
 * Parses a message, or returns empty if it is shorter than its section counts require.
 */
    static Optional<MessageOutline> of(byte[] message) {
        try {
            return Optional.of(new Reading(message).outline());
        } catch (ArrayIndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    static int unsignedShort(byte[] message, int at) {
        return (message[at] & 0xff) << 8 | (message[at + 1] & 0xff);
    }

    private static final class Reading {
        private final byte[] message;
        private int at = HEADER;

        private Reading(byte[] message) {
            this.message = message;
        }

        private MessageOutline outline() {
            int questions = unsignedShort(message, 4);
            for (int i = 0; i < questions; i++) {
                passName();
                pass(4);
            }
            int questionEnd = at;
            int before = unsignedShort(message, 6) + unsignedShort(message, 8);
            int records = before + unsignedShort(message, 10);
            int options = 0;
            OptionalInt payload = OptionalInt.empty();
            for (int i = 0; i < records; i++) {
                passName();
                int fixed = at;
                pass(10);
                pass(unsignedShort(message, fixed + 8));
                if (unsignedShort(message, fixed) == OPT && i >= before) {
                    options++;
                    if (payload.isEmpty()) {
                        payload = OptionalInt.of(unsignedShort(message, fixed + 2));
                    }
                }
            }
            return new MessageOutline(questions, questionEnd, payload, options, at);
        }

        private void passName() {
            while (true) {
                int length = message[at] & 0xff;
                if (length >= 0xc0) {
                    pass(2);
                    return;
                }
                pass(1 + length);
                if (length == 0) {
                    return;
                }
            }
        }

        private void pass(int count) {
            at += count;
            if (at > message.length) {
                throw new ArrayIndexOutOfBoundsException(at);
            }
        }
    }
}
