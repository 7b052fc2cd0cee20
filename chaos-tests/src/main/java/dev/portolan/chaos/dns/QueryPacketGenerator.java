package dev.portolan.chaos.dns;

import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * Generates queries with many types, classes and EDNS options, and corrupts half of them with up to
 * three {@link PacketMutation}s.
 */
final class QueryPacketGenerator {
    private static final int[] TYPES = {
        1, 1, 1, 28, 28, 2, 5, 6, 12, 15, 16, 33, 35, 43, 46, 47, 48, 50, 64, 65, 255
    };
    private static final int[] UNUSUAL_TYPES = {0, 10, 41, 249, 250, 251, 252, 253, 254, 0xffff};
    private static final int[] CLASSES = {
        1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 3, 4, 254, 255, 0
    };
    private static final int[] UDP_PAYLOAD_SIZES = {0, 511, 512, 1232, 1232, 1232, 4096, 65_535};
    private static final int[] EDNS_OPTION_CODES = {
        3, 5, 8, 8, 9, 10, 10, 11, 12, 13, 15, 17, 65_001
    };
    private static final int OPT = 41;
    private static final int TSIG = 250;
    private static final int SOA = 6;

    /** The total size that the options of one OPT record can reach in rare cases. */
    private static final int MAX_OPTIONS_BYTES = 40_000;

    /** The largest length that TCP's prefix can express. */
    private static final int MAX_PACKET_BYTES = 0xffff;

    private final QueryNameGenerator names;

    QueryPacketGenerator(QueryNameGenerator names) {
        this.names = names;
    }

    /** Returns a packet of up to 64 KiB, which may be empty. */
    byte[] next(RandomGenerator random) {
        byte[] packet = query(random);
        if (random.nextBoolean()) {
            for (int i = random.nextInt(1, 4); i > 0; i--) {
                packet = PacketMutation.pickRandom(random).mutate(packet, random);
            }
        }
        return Arrays.copyOf(packet, Math.min(packet.length, MAX_PACKET_BYTES));
    }

    private byte[] query(RandomGenerator random) {
        int ednsChoice = random.nextInt(8);
        boolean hasSoa = random.nextInt(20) == 0;
        boolean isSigned = random.nextInt(40) == 0;
        int optRecords = ednsChoice < 3 ? 0 : ednsChoice == 7 && random.nextInt(8) == 0 ? 2 : 1;
        var message =
                new RawMessageWriter()
                        .writeShort(random.nextInt(0x10000))
                        .writeShort(flags(random))
                        .writeShort(1)
                        .writeShort(0)
                        .writeShort(hasSoa ? 1 : 0)
                        .writeShort(optRecords + (isSigned ? 1 : 0))
                        .writeBytes(names.next(random))
                        .writeShort(pick(random.nextInt(16) == 0 ? UNUSUAL_TYPES : TYPES, random))
                        .writeShort(pick(CLASSES, random));
        if (hasSoa) {
            putRecord(message, SOA, names.next(random), new byte[22], random);
        }
        for (int i = 0; i < optRecords; i++) {
            putEdns(message, random);
        }
        if (isSigned) {
            putRecord(message, TSIG, names.next(random), randomBytes(random, 80), random);
        }
        return message.toBytes();
    }

    /**
     * Returns header flags, usually those of a standard query. One in a hundred has the QR bit set.
     */
    private static int flags(RandomGenerator random) {
        int opcode = random.nextInt(16) == 0 ? random.nextInt(16) : 0;
        int bits = random.nextInt(4) == 0 ? random.nextInt(0x800) : 0x100;
        return (random.nextInt(100) == 0 ? 0x8000 : 0) | opcode << 11 | bits;
    }

    private static void putRecord(
            RawMessageWriter message, int type, byte[] owner, byte[] data, RandomGenerator random) {
        message.writeBytes(owner)
                .writeShort(type)
                .writeShort(pick(CLASSES, random))
                .writeShort(0)
                .writeShort(0);
        message.writeLengthPrefixed(data);
    }

    private static void putEdns(RawMessageWriter message, RandomGenerator random) {
        var options = new RawMessageWriter();
        for (int i = random.nextInt(4); i > 0; i--) {
            putOption(options, random);
        }
        message.writeByte(0)
                .writeShort(OPT)
                .writeShort(pick(UDP_PAYLOAD_SIZES, random))
                .writeByte(random.nextInt(16) == 0 ? random.nextInt(256) : 0)
                .writeByte(random.nextInt(16) == 0 ? random.nextInt(256) : 0)
                .writeShort(random.nextInt(3) == 0 ? 0x8000 : 0)
                .writeLengthPrefixed(options.toBytes());
    }

    private static void putOption(RawMessageWriter options, RandomGenerator random) {
        int code = pick(EDNS_OPTION_CODES, random);
        byte[] data =
                switch (random.nextInt(16)) {
                    case 0 ->
                            randomBytes(
                                    random, random.nextInt(20) == 0 ? MAX_OPTIONS_BYTES / 3 : 1000);
                    case 1, 2, 3, 4 -> randomBytes(random, 40);
                    default -> wellFormedOption(code, random);
                };
        options.writeShort(code).writeLengthPrefixed(data);
    }

    /**
     * Returns option data as a real client sends it: client subnet (8), cookie (10), padding (12),
     * or else nothing.
     */
    private static byte[] wellFormedOption(int code, RandomGenerator random) {
        return switch (code) {
            case 8 ->
                    random.nextBoolean()
                            ? new byte[] {0, 1, 24, 0, 10, (byte) random.nextInt(), 0}
                            : new byte[] {0, 2, 32, 0, 0x20, 1, 0xd, (byte) 0xb8};
            case 10 -> {
                byte[] cookie = new byte[random.nextBoolean() ? 8 : 24];
                random.nextBytes(cookie);
                yield cookie;
            }
            case 12 -> new byte[random.nextInt(468)];
            default -> new byte[0];
        };
    }

    private static byte[] randomBytes(RandomGenerator random, int maxLength) {
        byte[] noise = new byte[random.nextInt(maxLength + 1)];
        random.nextBytes(noise);
        return noise;
    }

    private static int pick(int[] values, RandomGenerator random) {
        return values[random.nextInt(values.length)];
    }
}
