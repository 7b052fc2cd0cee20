package dev.portolan.model.resource;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * A single-use scanner that computes the {@link Outline} of compact JSON in one pass, without building a tree. Each {@code scan} method consumes input and returns its hash.
 */
final class OutlineReader {
    /**
 * The same nesting limit as Jackson's parser.
 */
    private static final int DEEPEST = 1000;

    private static final VarHandle EIGHT =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long ONES = 0x0101010101010101L;
    private static final long HIGH = 0x8080808080808080L;

    /**
 * The number of decimal digits that always fit in a long.
 */
    private static final int DIGITS = 18;

    // Hash seeds, one for each JSON type.
    private static final int NULL = 0x2545F491;
    private static final int TRUE = 0x4F6CDD1D;
    private static final int FALSE = 0x61C88647;
    private static final int ARRAY = 0x7FEB352D;
    private static final int OBJECT = 0x5851F42D;
    private static final int TEXT = 0x3C6EF372;
    private static final int NUMBER = 0x1B873593;

    private final byte[] json;
    private int next;
    private int depth;
    private int values;
    private long weight;

    OutlineReader(byte[] json) {
        this.json = json;
    }

    Outline read() {
        try {
            if (json[0] != '{') {
                throw new DocumentException("", "is not a JSON object");
            }
            int fingerprint = value();
            if (next != json.length) {
                throw damaged();
            }
            return new Outline(weight, fingerprint, values);
        } catch (IndexOutOfBoundsException e) {
            throw new DocumentException("", "is truncated JSON");
        }
    }

    private int value() {
        weight += Outline.PER_VALUE;
        values++;
        return switch (json[next]) {
            case '{' -> object();
            case '[' -> array();
            case '"' -> mix(text() ^ TEXT);
            case 't' -> skip(4, TRUE);
            case 'f' -> skip(5, FALSE);
            case 'n' -> skip(4, NULL);
            // Adding 0.0 turns -0.0 into 0.0.
            default -> mix(Double.hashCode(number() + 0.0) ^ NUMBER);
        };
    }

    /**
 * Hashes an object as the sum over its fields, so that their order does not matter.
 */
    private int object() {
        descend();
        int sum = OBJECT;
        if (json[next] == '}') {
            next++;
        } else {
            do {
                int name = text();
                expect(':');
                sum += mix(name * 31 + value());
            } while (goesOn('}'));
        }
        depth--;
        return mix(sum);
    }

    private int array() {
        descend();
        int sum = ARRAY;
        if (json[next] == ']') {
            next++;
        } else {
            do {
                sum = sum * 31 + value();
            } while (goesOn(']'));
        }
        depth--;
        return mix(sum);
    }

    private void descend() {
        next++;
        if (++depth > DEEPEST) {
            throw new DocumentException("", "is nested deeper than " + DEEPEST + " levels");
        }
    }

/**
 * Consumes a comma or the closing bracket, and returns true for a comma.
 */
    private boolean goesOn(char end) {
        byte found = json[next++];
        if (found != ',' && found != end) {
            throw damaged();
        }
        return found == ',';
    }

    private void expect(char wanted) {
        if (json[next++] != wanted) {
            throw damaged();
        }
    }

    private int skip(int length, int fingerprint) {
        next += length;
        return fingerprint;
    }

    /**
 * Consumes a string and returns the {@link String#hashCode} of its decoded value.
 */
    private int text() {
        expect('"');
        int hash = 0;
        while (true) {
            int from = next;
            hash = plain(hash);
            int unit = json[next++];
            while (unit >= 0 && unit != '"' && unit != '\\') {
                hash = hash * 31 + unit;
                unit = json[next++];
            }
            weight += next - 1 - from;
            if (unit == '"') {
                return hash;
            }
            hash = unit == '\\' ? character(hash, escaped()) : beyondAscii(hash, unit);
        }
    }

    /**
 * Hashes eight bytes at a time, until they contain a quote, a backslash or a non-ASCII byte.
 */
    private int plain(int before) {
        int hash = before;
        int at = next;
        while (at <= json.length - Long.BYTES) {
            long eight = (long) EIGHT.get(json, at);
            if (((eight & HIGH) | has(eight, '"') | has(eight, '\\')) != 0) {
                break;
            }
            // The factors are 31^8 down to 31^1, modulo 2^32.
            hash =
                    hash * -1807454463
                            + json[at] * 1742810335
                            + json[at + 1] * 887503681
                            + json[at + 2] * 28629151
                            + json[at + 3] * 923521
                            + json[at + 4] * 29791
                            + json[at + 5] * 961
                            + json[at + 6] * 31
                            + json[at + 7];
            at += Long.BYTES;
        }
        next = at;
        return hash;
    }

    /**
 * Returns a non-zero value if any byte of the word equals {@code expected}.
 */
    private static long has(long eight, char wanted) {
        long zeroWhereFound = eight ^ (ONES * wanted);
        return (zeroWhereFound - ONES) & ~zeroWhereFound & HIGH;
    }

    private int character(int hash, int unit) {
        weight++;
        return hash * 31 + unit;
    }

    private int escaped() {
        byte kind = json[next++];
        return switch (kind) {
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'u' -> {
                int unit = 0;
                for (int i = 0; i < 4; i++) {
                    unit = (unit << 4) | Character.digit(json[next++], 16);
                }
                yield unit;
            }
            default -> kind;
        };
    }

    private int beyondAscii(int hash, int first) {
        if ((first & 0xE0) == 0xC0) {
            return character(hash, ((first & 0x1F) << 6) | rest());
        }
        if ((first & 0xF0) == 0xE0) {
            return character(hash, ((first & 0x0F) << 12) | (rest() << 6) | rest());
        }
        int point = ((first & 0x07) << 18) | (rest() << 12) | (rest() << 6) | rest();
        return character(
                character(hash, Character.highSurrogate(point)), Character.lowSurrogate(point));
    }

    private int rest() {
        return json[next++] & 0x3F;
    }

    private double number() {
        int from = next;
        boolean negative = json[next] == '-';
        if (negative) {
            next++;
        }
        long whole = 0;
        int first = next;
        while (json[next] >= '0' && json[next] <= '9') {
            whole = whole * 10 + json[next++] - '0';
        }
        int digits = next - first;
        if (digits == 0) {
            throw damaged();
        }
        if (!belongsToNumber(json[next]) && digits <= DIGITS) {
            return negative ? -whole : whole;
        }
        while (belongsToNumber(json[next])) {
            next++;
        }
        try {
            return Double.parseDouble(
                    new String(json, from, next - from, StandardCharsets.US_ASCII));
        } catch (NumberFormatException e) {
            throw damaged();
        }
    }

    private static boolean belongsToNumber(byte character) {
        return (character >= '0' && character <= '9')
                || character == '.'
                || character == 'E'
                || character == 'e'
                || character == '-'
                || character == '+';
    }

    private DocumentException damaged() {
        return new DocumentException("", "is malformed JSON at byte " + next);
    }

    private static int mix(int hash) {
        int mixed = (hash ^ (hash >>> 16)) * 0x7FEB352D;
        return mixed ^ (mixed >>> 15);
    }
}
