package dev.portolan.dns.wire;

import java.util.Map;
import java.util.OptionalInt;

/** The DNS class numbers and their mnemonics (RFC 1035 §3.2.4). */
public final class RecordClass {
    public static final int ANY = 255;

    private static final Map<String, Integer> BY_NAME =
            Map.of("IN", 1, "CS", 2, "CH", 3, "HS", 4, "NONE", 254, "ANY", ANY);

    private RecordClass() {}

    /** Returns the mnemonic, such as {@code IN}, or the generic form, such as {@code CLASS32}. */
    public static String name(int recordClass) {
        return BY_NAME.entrySet().stream()
                .filter(entry -> entry.getValue() == recordClass)
                .findAny()
                .map(Map.Entry::getKey)
                .orElseGet(() -> "CLASS" + recordClass);
    }

    /** Returns the class for an upper-case mnemonic, or empty if it is unknown. */
    public static OptionalInt parse(String name) {
        Integer number = BY_NAME.get(name);
        return number == null ? OptionalInt.empty() : OptionalInt.of(number);
    }
}
