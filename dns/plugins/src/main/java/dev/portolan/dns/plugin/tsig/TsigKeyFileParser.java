package dev.portolan.dns.plugin.tsig;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses TSIG keys in BIND's {@code named.conf} syntax: {@code key "NAME" { algorithm X; secret
 * "KEY"; };}.
 */
final class TsigKeyFileParser {
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?://|#)[^\\n]*|/\\*.*?\\*/|\"([^\"\\n]*)\"|([{};])|([^\\s{};\"]+)",
                    Pattern.DOTALL);

    private final List<String> tokens = new ArrayList<>();
    private int position;

    private TsigKeyFileParser(String text) {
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
     *
     * @throws IllegalArgumentException on a syntax error
     */
    static Map<String, String> parse(String text) {
        return new TsigKeyFileParser(text).parseKeys();
    }

    private Map<String, String> parseKeys() {
        Map<String, String> keys = new LinkedHashMap<>();
        while (position < tokens.size()) {
            expect("key");
            String name = next("a name");
            expect("{");
            if (keys.put(name, parseKeyBody(name)) != null) {
                throw new IllegalArgumentException("key \"" + name + "\" redefined");
            }
            expect(";");
        }
        return keys;
    }

    private String parseKeyBody(String name) {
        String secret = "";
        for (String token = next("}"); !token.equals("}"); token = next("}")) {
            switch (token) {
                case "secret" -> secret = next("a secret");
                // Ignored, because each query specifies its own algorithm.
                case "algorithm" -> next("an algorithm");
                default -> throw new IllegalArgumentException("unexpected token \"" + token + "\"");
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
            throw new IllegalArgumentException("expected \"" + token + "\", got \"" + found + "\"");
        }
    }

    private String next(String expected) {
        if (position == tokens.size()) {
            throw new IllegalArgumentException("unexpected end of file, expected " + expected);
        }
        return tokens.get(position++);
    }
}
