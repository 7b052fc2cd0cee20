package dev.portolan.chaos.dns;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generates query names in wire format: mostly names that the server has, and some of maximum
 * length or with special labels.
 */
final class QueryNameGenerator {
    /** Labels with a special meaning in a plugin, a format string, a template or a file path. */
    private static final List<String> SPECIAL_LABELS =
            List.of(
                    "*",
                    "_why",
                    "_http",
                    "_tcp",
                    "..",
                    "%s%n",
                    "{{ .Name }}",
                    "$(id)",
                    "\n",
                    "\0",
                    "\\",
                    "\"",
                    "xn--",
                    "-",
                    "a.b",
                    "\u00ff\u00fe",
                    "10-0-0-1",
                    "localhost");

    private static final int MAX_NAME_BYTES = 255;
    private static final int MAX_LABEL_BYTES = 63;

    private final List<String> existingNames;
    private final List<String> zones;

    /**
     * Creates a generator.
     *
     * @param existingNames names that have records
     * @param zones the zones in which to generate other names
     */
    QueryNameGenerator(List<String> existingNames, List<String> zones) {
        this.existingNames = List.copyOf(existingNames);
        this.zones = List.copyOf(zones);
    }

    byte[] next(RandomGenerator random) {
        String zone = pick(zones, random);
        byte[] name =
                switch (random.nextInt(16)) {
                    case 0 -> subdomain(zone, random, 1, randomLabel(random, MAX_LABEL_BYTES));
                    case 1 -> subdomain(zone, random, 127, "x");
                    case 2 -> subdomain(zone, random, 4, randomLabel(random, MAX_LABEL_BYTES));
                    case 3, 4 -> subdomain(zone, random, 1, pick(SPECIAL_LABELS, random));
                    case 5 ->
                            subdomain(
                                    pick(existingNames, random),
                                    random,
                                    2,
                                    pick(SPECIAL_LABELS, random));
                    case 6 -> subdomain(zone, random, 1, "host-" + random.nextInt(100));
                    case 7 -> toWire(zone);
                    default -> toWire(pick(existingNames, random));
                };
        return random.nextInt(4) == 0 ? inMixedCase(name, random) : name;
    }

    /** Prepends a label to a name {@code labels} times, or as often as fits in 255 bytes. */
    private static byte[] subdomain(
            String parent, RandomGenerator random, int labels, String label) {
        byte[] suffix = toWire(parent);
        byte[] labelBytes = label.getBytes(StandardCharsets.ISO_8859_1);
        var name = new RawMessageWriter();
        int remainingBytes = MAX_NAME_BYTES - suffix.length;
        for (int i = 0;
                i < labels && remainingBytes > labelBytes.length;
                i++, remainingBytes -= labelBytes.length + 1) {
            name.writeByte(labelBytes.length).writeBytes(labelBytes);
        }
        if (labels > 1 && remainingBytes > 1 && random.nextBoolean()) {
            name.writeByte(remainingBytes - 1 & MAX_LABEL_BYTES)
                    .writeBytes(new byte[remainingBytes - 1 & MAX_LABEL_BYTES]);
        }
        return name.writeBytes(suffix).toBytes();
    }

    private static String randomLabel(RandomGenerator random, int length) {
        var label = new StringBuilder();
        for (int i = 0; i < length; i++) {
            label.append((char) ('a' + random.nextInt(26)));
        }
        return label.toString();
    }

    static byte[] toWire(String name) {
        var wire = new RawMessageWriter();
        for (String label : name.split("\\.", -1)) {
            wire.writeByte(label.length()).writeBytes(label.getBytes(StandardCharsets.ISO_8859_1));
        }
        return name.equals(".") ? new byte[1] : wire.writeByte(0).toBytes();
    }

    private static byte[] inMixedCase(byte[] name, RandomGenerator random) {
        byte[] mixed = name.clone();
        for (int i = 0; i < mixed.length; i++) {
            if (mixed[i] >= 'a' && mixed[i] <= 'z' && random.nextBoolean()) {
                mixed[i] = (byte) (mixed[i] - 'a' + 'A');
            }
        }
        return mixed;
    }

    private static String pick(List<String> list, RandomGenerator random) {
        return list.get(random.nextInt(list.size()));
    }
}
