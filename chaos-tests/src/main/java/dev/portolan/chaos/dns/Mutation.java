package dev.portolan.chaos.dns;

import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * A way to corrupt a DNS message. The ID is preserved, so that a response can be matched to its query.
 */
enum Mutation {
    /**
 * Truncates the message at a random offset.
 */
    TRUNCATE {
        @Override
        byte[] spoil(byte[] message, RandomGenerator random) {
            return Arrays.copyOf(message, random.nextInt(message.length + 1));
        }
    },

    /**
 * Sets one of the header's section counts to a random value.
 */
    LYING_COUNT {
        @Override
        byte[] spoil(byte[] message, RandomGenerator random) {
            int count = COUNTS + 2 * random.nextInt(4);
            int value = random.nextBoolean() ? random.nextInt(4) : random.nextInt(0x10000);
            return with(with(message, count, value >> 8), count + 1, value);
        }
    },

    /**
 * Writes a compression pointer that points to itself, forward, into the header or to a random offset.
 */
    POINTER {
        @Override
        byte[] spoil(byte[] message, RandomGenerator random) {
            if (message.length <= HEADER + 1) {
                return message;
            }
            int at = HEADER + random.nextInt(message.length - HEADER - 1);
            int to =
                    switch (random.nextInt(4)) {
                        case 0 -> at;
                        case 1 -> at + 2;
                        case 2 -> random.nextInt(HEADER + 1);
                        default -> random.nextInt(0x4000);
                    };
            return with(with(message, at, 0xc0 | to >> 8), at + 1, to);
        }
    },

    /**
 * Flips up to eight bits.
 */
    FLIP_BITS {
        @Override
        byte[] spoil(byte[] message, RandomGenerator random) {
            byte[] spoiled = message;
            for (int i = random.nextInt(1, 9); i > 0 && message.length > ID; i--) {
                int at = random.nextInt(ID, message.length);
                spoiled = with(spoiled, at, spoiled[at] ^ 1 << random.nextInt(8));
            }
            return spoiled;
        }
    },

    /**
 * Sets one byte, which may be a length, to a boundary value.
 */
    EDGE_VALUE {
        @Override
        byte[] spoil(byte[] message, RandomGenerator random) {
            return message.length <= HEADER
                    ? message
                    : with(
                            message,
                            random.nextInt(HEADER, message.length),
                            EDGES[random.nextInt(EDGES.length)]);
        }
    },

    /**
 * Duplicates a range of bytes, or inserts random ones.
 */
    INSERT {
        @Override
        byte[] spoil(byte[] message, RandomGenerator random) {
            int at = random.nextInt(Math.min(HEADER, message.length), message.length + 1);
            int length = random.nextInt(1, 64);
            byte[] longer = Arrays.copyOf(message, message.length + length);
            System.arraycopy(message, at, longer, at + length, message.length - at);
            if (random.nextBoolean()) {
                for (int i = at; i < at + length; i++) {
                    longer[i] = (byte) random.nextInt();
                }
            }
            return longer;
        }
    },

    /**
 * Removes a range of bytes.
 */
    CUT_OUT {
        @Override
        byte[] spoil(byte[] message, RandomGenerator random) {
            int from = random.nextInt(Math.min(HEADER, message.length), message.length + 1);
            int to = Math.min(message.length, from + random.nextInt(1, 16));
            byte[] shorter = Arrays.copyOf(message, message.length - (to - from));
            System.arraycopy(message, to, shorter, from, message.length - to);
            return shorter;
        }
    },

    /**
 * Replaces everything after the header with random bytes.
 */
    NOISE {
        @Override
        byte[] spoil(byte[] message, RandomGenerator random) {
            byte[] noise = new byte[random.nextInt(HEADER, 600)];
            random.nextBytes(noise);
            System.arraycopy(message, 0, noise, 0, Math.min(HEADER, message.length));
            return noise;
        }
    };

    private static final int ID = 2;
    private static final int COUNTS = 4;
    private static final int HEADER = MessageOutline.HEADER;
    private static final int[] EDGES = {0, 1, 0x3f, 0x40, 0x7f, 0x80, 0xbf, 0xc0, 0xfe, 0xff};
    private static final Mutation[] ALL = values();

    /**
 * Returns the mutated message without modifying the argument.
 */
    abstract byte[] spoil(byte[] message, RandomGenerator random);

    static Mutation any(RandomGenerator random) {
        return ALL[random.nextInt(ALL.length)];
    }

    /**
 * Returns a copy with one byte replaced. An offset past the end changes nothing.
 */
    private static byte[] with(byte[] message, int at, int value) {
        byte[] changed = message.clone();
        if (at < changed.length) {
            changed[at] = (byte) value;
        }
        return changed;
    }
}
