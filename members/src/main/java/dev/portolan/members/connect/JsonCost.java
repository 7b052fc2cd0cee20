package dev.portolan.members.connect;

/**
 * Estimates the memory of JSON from its bytes, before it is parsed into a tree. An instance reads
 * one text in order. Not thread-safe.
 */
public final class JsonCost {
    /** Admits an ordinary object of 3 MiB, whose tree takes ten times as much. */
    public static final long MAX_OBJECT_BYTES = 32 << 20;

    /** Text is held as bytes and as a string. */
    private static final int BYTES_PER_CHARACTER = 2;

    private static final int BYTES_PER_OBJECT = 72;
    private static final int BYTES_PER_ARRAY = 96;
    private static final int BYTES_PER_VALUE = 48;

    /** A map entry, and the key or the map's table. */
    private static final int BYTES_PER_FIELD = 112;

    private boolean inString;
    private boolean escaped;

    /** Returns the cost of the next bytes. */
    public long of(byte[] json) {
        long cost = 0;
        for (byte character : json) {
            cost += of(character);
        }
        return cost;
    }

    int of(byte character) {
        if (character == '"' && !escaped) {
            inString = !inString;
        }
        escaped = inString && !escaped && character == '\\';
        return inString
                ? BYTES_PER_CHARACTER
                : switch (character) {
                    case '{' -> BYTES_PER_OBJECT;
                    case '[' -> BYTES_PER_ARRAY;
                    case ',' -> BYTES_PER_VALUE;
                    case ':' -> BYTES_PER_FIELD;
                    default -> BYTES_PER_CHARACTER;
                };
    }
}
