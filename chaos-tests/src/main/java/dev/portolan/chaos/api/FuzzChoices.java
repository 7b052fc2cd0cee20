package dev.portolan.chaos.api;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A fuzzer input, read as a series of choices. Once the input is exhausted, every choice returns its first option.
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
    int below(int bound) {
        return (bound > 256 ? next() << 8 | next() : next()) % bound;
    }

    boolean oneIn(int count) {
        return below(count) == count - 1;
    }

    <T> T of(List<T> options) {
        return options.get(below(options.size()));
    }

    byte[] bytes(int maxLength) {
        byte[] bytes = new byte[below(maxLength + 1)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) next();
        }
        return bytes;
    }

    String text() {
        return switch (below(16)) {
            case 10, 11, 12 -> of(WORDS) + text();
            case 13 -> new String(bytes(16), StandardCharsets.UTF_8);
            case 14 -> (of(WORDS) + of(WORDS)).repeat(1 << below(13));
            default -> of(WORDS);
        };
    }

    private int next() {
        return hasMore() ? Byte.toUnsignedInt(input[position++]) : 0;
    }
}
