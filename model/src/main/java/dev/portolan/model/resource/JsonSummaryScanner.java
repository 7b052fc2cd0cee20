package dev.portolan.model.resource;

import com.google.common.primitives.Ints;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * A single-use scanner that computes the {@link JsonSummary} of compact JSON in one pass, without
 * building a tree. Each {@code scan} method consumes input and returns its hash.
 */
final class JsonSummaryScanner {
    /** The same nesting limit as Jackson's parser. */
    private static final int MAX_DEPTH = 1000;

    private static final VarHandle LONG_VIEW =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long LOW_BITS = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;

    /** The number of decimal digits that always fit in a long. */
    private static final int MAX_LONG_DIGITS = 18;

    // Hash seeds, one for each JSON type.
    private static final int NULL_SEED = 0x2545F491;
    private static final int TRUE_SEED = 0x4F6CDD1D;
    private static final int FALSE_SEED = 0x61C88647;
    private static final int ARRAY_SEED = 0x7FEB352D;
    private static final int OBJECT_SEED = 0x5851F42D;
    private static final int STRING_SEED = 0x3C6EF372;
    private static final int NUMBER_SEED = 0x1B873593;

    private final byte[] json;
    private int position;
    private int depth;
    private long treeOverheadBytes;
    private long weight;

    JsonSummaryScanner(byte[] json) {
        this.json = json;
    }

    JsonSummary read() {
        try {
            if (json[0] != '{') {
                throw new DocumentException("", "is not a JSON object");
            }
            int fingerprint = scanValue();
            if (position != json.length) {
                throw malformed();
            }
            return new JsonSummary(weight, fingerprint, Ints.saturatedCast(treeOverheadBytes));
        } catch (IndexOutOfBoundsException e) {
            throw new DocumentException("", "is truncated JSON");
        }
    }

    private int scanValue() {
        weight += JsonSummary.WEIGHT_PER_VALUE;
        treeOverheadBytes += Document.TREE_BYTES_PER_VALUE;
        return switch (json[position]) {
            case '{' -> scanObject();
            case '[' -> scanArray();
            case '"' -> mix(scanString() ^ STRING_SEED);
            case 't' -> skip(4, TRUE_SEED);
            case 'f' -> skip(5, FALSE_SEED);
            case 'n' -> skip(4, NULL_SEED);
            // Adding 0.0 turns -0.0 into 0.0.
            default -> mix(Double.hashCode(readNumber() + 0.0) ^ NUMBER_SEED);
        };
    }

    /** Hashes an object as the sum over its fields, so that their order does not matter. */
    private int scanObject() {
        enterContainer();
        int sum = OBJECT_SEED;
        if (json[position] == '}') {
            position++;
        } else {
            do {
                int keyHash = scanString();
                expect(':');
                sum += mix(keyHash * 31 + scanValue());
            } while (consumeSeparator('}'));
        }
        depth--;
        return mix(sum);
    }

    private int scanArray() {
        enterContainer();
        int sum = ARRAY_SEED;
        if (json[position] == ']') {
            position++;
        } else {
            do {
                sum = sum * 31 + scanValue();
            } while (consumeSeparator(']'));
        }
        depth--;
        return mix(sum);
    }

    private void enterContainer() {
        treeOverheadBytes += Document.TREE_BYTES_PER_CONTAINER;
        position++;
        if (++depth > MAX_DEPTH) {
            throw new DocumentException("", "is nested deeper than " + MAX_DEPTH + " levels");
        }
    }

    /** Consumes a comma or the closing bracket, and returns true for a comma. */
    private boolean consumeSeparator(char closingBracket) {
        byte found = json[position++];
        if (found != ',' && found != closingBracket) {
            throw malformed();
        }
        return found == ',';
    }

    private void expect(char expected) {
        if (json[position++] != expected) {
            throw malformed();
        }
    }

    private int skip(int length, int fingerprint) {
        position += length;
        return fingerprint;
    }

    /** Consumes a string and returns the {@link String#hashCode} of its decoded value. */
    private int scanString() {
        expect('"');
        int hash = 0;
        while (true) {
            int start = position;
            hash = scanAsciiWords(hash);
            int codeUnit = json[position++];
            while (codeUnit >= 0 && codeUnit != '"' && codeUnit != '\\') {
                hash = hash * 31 + codeUnit;
                codeUnit = json[position++];
            }
            weight += position - 1 - start;
            if (codeUnit == '"') {
                return hash;
            }
            hash =
                    codeUnit == '\\'
                            ? addCodeUnit(hash, readEscape())
                            : scanMultiByte(hash, codeUnit);
        }
    }

    /**
     * Hashes eight bytes at a time, until they contain a quote, a backslash or a non-ASCII byte.
     */
    private int scanAsciiWords(int initialHash) {
        int hash = initialHash;
        int offset = position;
        while (offset <= json.length - Long.BYTES) {
            long word = (long) LONG_VIEW.get(json, offset);
            if (((word & HIGH_BITS) | matchByte(word, '"') | matchByte(word, '\\')) != 0) {
                break;
            }
            // The factors are 31^8 down to 31^1, modulo 2^32.
            hash =
                    hash * -1807454463
                            + json[offset] * 1742810335
                            + json[offset + 1] * 887503681
                            + json[offset + 2] * 28629151
                            + json[offset + 3] * 923521
                            + json[offset + 4] * 29791
                            + json[offset + 5] * 961
                            + json[offset + 6] * 31
                            + json[offset + 7];
            offset += Long.BYTES;
        }
        position = offset;
        return hash;
    }

    /** Returns a non-zero value if any byte of the word equals {@code expected}. */
    private static long matchByte(long word, char expected) {
        long zeroWhereFound = word ^ (LOW_BITS * expected);
        return (zeroWhereFound - LOW_BITS) & ~zeroWhereFound & HIGH_BITS;
    }

    private int addCodeUnit(int hash, int codeUnit) {
        weight++;
        return hash * 31 + codeUnit;
    }

    private int readEscape() {
        byte kind = json[position++];
        return switch (kind) {
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'u' -> {
                int codeUnit = 0;
                for (int i = 0; i < 4; i++) {
                    codeUnit = (codeUnit << 4) | Character.digit(json[position++], 16);
                }
                yield codeUnit;
            }
            default -> kind;
        };
    }

    private int scanMultiByte(int hash, int leadByte) {
        if ((leadByte & 0xE0) == 0xC0) {
            return addCodeUnit(hash, ((leadByte & 0x1F) << 6) | readContinuationByte());
        }
        if ((leadByte & 0xF0) == 0xE0) {
            return addCodeUnit(
                    hash,
                    ((leadByte & 0x0F) << 12)
                            | (readContinuationByte() << 6)
                            | readContinuationByte());
        }
        int codePoint =
                ((leadByte & 0x07) << 18)
                        | (readContinuationByte() << 12)
                        | (readContinuationByte() << 6)
                        | readContinuationByte();
        return addCodeUnit(
                addCodeUnit(hash, Character.highSurrogate(codePoint)),
                Character.lowSurrogate(codePoint));
    }

    private int readContinuationByte() {
        return json[position++] & 0x3F;
    }

    private double readNumber() {
        int start = position;
        boolean negative = json[position] == '-';
        if (negative) {
            position++;
        }
        long integerPart = 0;
        int firstDigit = position;
        while (json[position] >= '0' && json[position] <= '9') {
            integerPart = integerPart * 10 + json[position++] - '0';
        }
        int digits = position - firstDigit;
        if (digits == 0) {
            throw malformed();
        }
        if (!isNumberCharacter(json[position]) && digits <= MAX_LONG_DIGITS) {
            return negative ? -integerPart : integerPart;
        }
        while (isNumberCharacter(json[position])) {
            position++;
        }
        try {
            return Double.parseDouble(
                    new String(json, start, position - start, StandardCharsets.US_ASCII));
        } catch (NumberFormatException e) {
            throw malformed();
        }
    }

    private static boolean isNumberCharacter(byte character) {
        return (character >= '0' && character <= '9')
                || character == '.'
                || character == 'E'
                || character == 'e'
                || character == '-'
                || character == '+';
    }

    private DocumentException malformed() {
        return new DocumentException("", "is malformed JSON at byte " + position);
    }

    private static int mix(int hash) {
        int mixed = (hash ^ (hash >>> 16)) * 0x7FEB352D;
        return mixed ^ (mixed >>> 15);
    }
}
