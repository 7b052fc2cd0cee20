package dev.portolan.chaos.dns;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generates query names in wire format: mostly names that the server has, and some of maximum length or with special labels.
 */
final class NameMaker {
    /**
 * Labels with a special meaning in a plugin, a format string, a template or a file path.
 */
    private static final List<String> ODD =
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

    private static final int MAX_NAME = 255;
    private static final int MAX_LABEL = 63;

    private final List<String> known;
    private final List<String> zones;

    /**
 * Creates a generator.
 * @param known names that have records
 * @param zones the zones in which to generate other names
 */
    NameMaker(List<String> known, List<String> zones) {
        this.known = List.copyOf(known);
        this.zones = List.copyOf(zones);
    }

    byte[] next(RandomGenerator random) {
        String zone = one(zones, random);
        byte[] name =
                switch (random.nextInt(16)) {
                    case 0 -> below(zone, random, 1, label(random, MAX_LABEL));
                    case 1 -> below(zone, random, 127, "x");
                    case 2 -> below(zone, random, 4, label(random, MAX_LABEL));
                    case 3, 4 -> below(zone, random, 1, one(ODD, random));
                    case 5 -> below(one(known, random), random, 2, one(ODD, random));
                    case 6 -> below(zone, random, 1, "host-" + random.nextInt(100));
                    case 7 -> wire(zone);
                    default -> wire(one(known, random));
                };
        return random.nextInt(4) == 0 ? inMixedCase(name, random) : name;
    }

    /**
 * Prepends a label to a name {@code labels} times, or as often as fits in 255 bytes.
 */
    private static byte[] below(String parent, RandomGenerator random, int labels, String label) {
        byte[] end = wire(parent);
        byte[] one = label.getBytes(StandardCharsets.ISO_8859_1);
        var name = new WireWriter();
        int room = MAX_NAME - end.length;
        for (int i = 0; i < labels && room > one.length; i++, room -= one.length + 1) {
            name.octet(one.length).raw(one);
        }
        if (labels > 1 && room > 1 && random.nextBoolean()) {
            name.octet(room - 1 & MAX_LABEL).raw(new byte[room - 1 & MAX_LABEL]);
        }
        return name.raw(end).toBytes();
    }

    private static String label(RandomGenerator random, int length) {
        var label = new StringBuilder();
        for (int i = 0; i < length; i++) {
            label.append((char) ('a' + random.nextInt(26)));
        }
        return label.toString();
    }

    static byte[] wire(String name) {
        var wire = new WireWriter();
        for (String label : name.split("\\.", -1)) {
            wire.octet(label.length()).raw(label.getBytes(StandardCharsets.ISO_8859_1));
        }
        return name.equals(".") ? new byte[1] : wire.octet(0).toBytes();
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

    private static String one(List<String> list, RandomGenerator random) {
        return list.get(random.nextInt(list.size()));
    }
}
