package dev.portolan.control.engines.etcd;

import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The name of a log entry: its segment and a random UUID. A name is sent to etcd only once, so two
 * logs that contain the same name agree on all entries up to it, even if etcd was restored.
 */
record EntryId(String value) {
    private static final int SEGMENT_DIGITS = 16;
    private static final Pattern SYNTAX = Pattern.compile("[0-7][0-9a-f]{15}/[0-9a-f-]{36}");

    EntryId {
        if (!SYNTAX.matcher(value).matches()) {
            throw EtcdException.damaged(value, "is not the name of a log entry");
        }
    }

    static EntryId random(long segment) {
        return new EntryId(prefixOf(segment) + UUID.randomUUID());
    }

    /** Returns the start of all names in a segment. These sort in the order of the segments. */
    static String prefixOf(long segment) {
        return HexFormat.of().toHexDigits(segment) + "/";
    }

    long segment() {
        return HexFormat.fromHexDigitsToLong(value, 0, SEGMENT_DIGITS);
    }
}
