package dev.portolan.dns.plugin.tsig;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses TSIG keys in BIND's {@code named.conf} syntax: {@code key "NAME" { algorithm X; secret "KEY"; };}.
 */
final class KeyFile {
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?://|#)[^\\n]*|/\\*.*?\\*/|\"([^\"\\n]*)\"|([{};])|([^\\s{};\"]+)",
                    Pattern.DOTALL);

    private final List<String> tokens = new ArrayList<>();
    private int at;

    private KeyFile(String text) {
        Matcher matcher = TOKEN.matcher(text);
        while (matcher.find()) {
            for (int group = 1; group <= 3; group++) {
                if (matcher.group(group) != null) {
                    tokens.add(matcher.group(group));
                }
            }
        }
    }

    /**
 * Returns the secrets by key name, without decoding either.
 * @throws IllegalArgumentException on a syntax error
 */
    static Map<String, String> read(String text) {
        return new KeyFile(text).keys();
    }

    private Map<String, String> keys() {
        Map<String, String> keys = new LinkedHashMap<>();
        while (at < tokens.size()) {
            expect("key");
            String name = next("a name");
            expect("{");
            if (keys.put(name, secret(name)) != null) {
                throw new IllegalArgumentException("key \"" + name + "\" redefined");
            }
            expect(";");
        }
        return keys;
    }

    private String secret(String name) {
        String secret = "";
        for (String word = next("}"); !word.equals("}"); word = next("}")) {
            switch (word) {
                case "secret" -> secret = next("a secret");
                // Ignored, because each query specifies its own algorithm.
                case "algorithm" -> next("an algorithm");
                default -> throw new IllegalArgumentException("unexpected token \"" + word + "\"");
            }
            expect(";");
        }
        if (secret.isEmpty()) {
            throw new IllegalArgumentException("expected secret for key \"" + name + "\"");
        }
        return secret;
    }

    private void expect(String token) {
        String found = next("\"" + token + "\"");
        if (!found.equals(token)) {
            throw new IllegalArgumentException(
                    "expected \"" + token + "\", got \"" + found + "\"");
        }
    }

    private String next(String what) {
        if (at == tokens.size()) {
            throw new IllegalArgumentException("unexpected end of file, expected " + what);
        }
        return tokens.get(at++);
    }
}
