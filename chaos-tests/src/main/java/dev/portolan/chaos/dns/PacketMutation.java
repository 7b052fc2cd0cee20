package dev.portolan.chaos.dns;

import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * A way to corrupt a DNS message. The ID is preserved, so that a response can be matched to its
 * query.
 */
enum PacketMutation {
    /** Truncates the message at a random offset. */
    TRUNCATE {
        @Override
        byte[] mutate(byte[] message, RandomGenerator random) {
            return Arrays.copyOf(message, random.nextInt(message.length + 1));
        }
    },

    /** Sets one of the header's section counts to a random value. */
    WRONG_COUNT {
        @Override
        byte[] mutate(byte[] message, RandomGenerator random) {
            int countOffset = QDCOUNT_OFFSET + 2 * random.nextInt(4);
            int value = random.nextBoolean() ? random.nextInt(4) : random.nextInt(0x10000);
            return withByte(withByte(message, countOffset, value >> 8), countOffset + 1, value);
        }
    },

    /**
     * Writes a compression pointer that points to itself, forward, into the header or to a random
     * offset.
     */
    POINTER {
        @Override
        byte[] mutate(byte[] message, RandomGenerator random) {
            if (message.length <= HEADER_BYTES + 1) {
                return message;
            }
            int offset = HEADER_BYTES + random.nextInt(message.length - HEADER_BYTES - 1);
            int to =
                    switch (random.nextInt(4)) {
                        case 0 -> offset;
                        case 1 -> offset + 2;
                        case 2 -> random.nextInt(HEADER_BYTES + 1);
                        default -> random.nextInt(0x4000);
                    };
            return withByte(withByte(message, offset, 0xc0 | to >> 8), offset + 1, to);
        }
    },

    /** Flips up to eight bits. */
    FLIP_BITS {
        @Override
        byte[] mutate(byte[] message, RandomGenerator random) {
            byte[] mutated = message;
            for (int i = random.nextInt(1, 9); i > 0 && message.length > ID_BYTES; i--) {
                int offset = random.nextInt(ID_BYTES, message.length);
                mutated = withByte(mutated, offset, mutated[offset] ^ 1 << random.nextInt(8));
            }
            return mutated;
        }
    },

    /** Sets one byte, which may be a length, to a boundary value. */
    EDGE_VALUE {
        @Override
        byte[] mutate(byte[] message, RandomGenerator random) {
            return message.length <= HEADER_BYTES
                    ? message
                    : withByte(
                            message,
                            random.nextInt(HEADER_BYTES, message.length),
                            BOUNDARY_VALUES[random.nextInt(BOUNDARY_VALUES.length)]);
        }
    },

    /** Duplicates a range of bytes, or inserts random ones. */
    INSERT {
        @Override
        byte[] mutate(byte[] message, RandomGenerator random) {
            int offset = random.nextInt(Math.min(HEADER_BYTES, message.length), message.length + 1);
            int length = random.nextInt(1, 64);
            byte[] longer = Arrays.copyOf(message, message.length + length);
            System.arraycopy(message, offset, longer, offset + length, message.length - offset);
            if (random.nextBoolean()) {
                for (int i = offset; i < offset + length; i++) {
                    longer[i] = (byte) random.nextInt();
                }
            }
            return longer;
        }
    },

    /** Removes a range of bytes. */
    DELETE {
        @Override
        byte[] mutate(byte[] message, RandomGenerator random) {
            int from = random.nextInt(Math.min(HEADER_BYTES, message.length), message.length + 1);
            int to = Math.min(message.length, from + random.nextInt(1, 16));
            byte[] shorter = Arrays.copyOf(message, message.length - (to - from));
            System.arraycopy(message, to, shorter, from, message.length - to);
            return shorter;
        }
    },

    /** Replaces everything after the header with random bytes. */
    NOISE {
        @Override
        byte[] mutate(byte[] message, RandomGenerator random) {
            byte[] noise = new byte[random.nextInt(HEADER_BYTES, 600)];
            random.nextBytes(noise);
            System.arraycopy(message, 0, noise, 0, Math.min(HEADER_BYTES, message.length));
            return noise;
        }
    };

    private static final int ID_BYTES = 2;
    private static final int QDCOUNT_OFFSET = 4;
    private static final int HEADER_BYTES = MessageLayout.HEADER_BYTES;
    private static final int[] BOUNDARY_VALUES = {
        0, 1, 0x3f, 0x40, 0x7f, 0x80, 0xbf, 0xc0, 0xfe, 0xff
    };
    private static final PacketMutation[] ALL = values();

    /** Returns the mutated message without modifying the argument. */
    abstract byte[] mutate(byte[] message, RandomGenerator random);

    static PacketMutation pickRandom(RandomGenerator random) {
        return ALL[random.nextInt(ALL.length)];
    }

    /** Returns a copy with one byte replaced. An offset past the end changes nothing. */
    private static byte[] withByte(byte[] message, int offset, int value) {
        byte[] changed = message.clone();
        if (offset < changed.length) {
            changed[offset] = (byte) value;
        }
        return changed;
    }
}
