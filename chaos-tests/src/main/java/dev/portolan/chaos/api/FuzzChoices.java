package dev.portolan.chaos.api;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A fuzzer input, read as a series of choices. Once the input is exhausted, every choice returns
 * its first option.
 */
final class FuzzChoices {
    private static final List<String> WORDS =
            List.of(
                    "a",
                    "b",
                    "",
                    "0",
                    "1",
                    "-1",
                    "true",
                    "*",
                    "/",
                    "-",
                    ".",
                    " ",
                    ",",
                    "=",
                    "!",
                    "(",
                    ")",
                    "[",
                    "]",
                    "~",
                    "\0",
                    "\n",
                    "\ud800",
                    "é",
                    "5s",
                    "1h",
                    "d",
                    "250m",
                    "Ei",
                    "25%",
                    "1e9999",
                    "9223372036854775807",
                    "2026-01-01T00:00:00Z",
                    "0000-01-01T00:00:00+18:00",
                    "YQ==",
                    "a.example.org",
                    "192.0.2.1",
                    "::1",
                    "https://a",
                    "v1",
                    "apps/v1",
                    "Deployment",
                    "In",
                    "Exists",
                    "TXT",
                    "SRV",
                    "CNAME",
                    "a=b",
                    "a in (b)",
                    "metadata.name=",
                    "cluster.name",
                    "cluster.labels",
                    "[1].all(x, x > 0)",
                    ".matches('",
                    "')",
                    " && ",
                    " == ",
                    "/spec/replicas",
                    "FieldsV1",
                    "Apply",
                    "f:spec",
                    "k:{\"name\":\"a\"}",
                    "v:1",
                    "delete",
                    "replace",
                    "All",
                    "Strict",
                    "Exact",
                    "Foreground",
                    "kubectl",
                    "kubectl.kubernetes.io/last-applied-configuration",
                    "{\"spec\":1}",
                    "portolan.dev/");

    private final byte[] input;
    private int position;

    FuzzChoices(byte[] input) {
        this.input = input;
    }

    boolean hasMore() {
        return position < input.length;
    }

    /** Returns a number from 0 to {@code bound - 1}. */
    int nextInt(int bound) {
        return (bound > 256 ? nextByte() << 8 | nextByte() : nextByte()) % bound;
    }

    boolean oneIn(int count) {
        return nextInt(count) == count - 1;
    }

    <T> T pick(List<T> options) {
        return options.get(nextInt(options.size()));
    }

    byte[] bytes(int maxLength) {
        byte[] bytes = new byte[nextInt(maxLength + 1)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) nextByte();
        }
        return bytes;
    }

    String text() {
        return switch (nextInt(16)) {
            case 10, 11, 12 -> pick(WORDS) + text();
            case 13 -> new String(bytes(16), StandardCharsets.UTF_8);
            case 14 -> (pick(WORDS) + pick(WORDS)).repeat(1 << nextInt(13));
            default -> pick(WORDS);
        };
    }

    private int nextByte() {
        return hasMore() ? Byte.toUnsignedInt(input[position++]) : 0;
    }
}
