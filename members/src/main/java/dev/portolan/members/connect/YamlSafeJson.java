package dev.portolan.members.connect;

import com.google.common.base.CharMatcher;

import dev.portolan.model.resource.Document;

import java.util.HexFormat;

/**
 * Writes JSON that a YAML parser reads as the same value.
 *
 * <p>Kubernetes parses the body of a server-side apply as YAML 1.1, which rejects escaped
 * surrogates and unescaped control characters, and folds the line breaks NEL, LS and PS.
 */
final class YamlSafeJson {
    private static final int REPLACEMENT_CHARACTER = 0xFFFD;
    private static final CharMatcher PLAIN = CharMatcher.inRange(' ', '~');

    private YamlSafeJson() {}

    /** Returns the JSON text. An unpaired surrogate becomes U+FFFD, as it does in Kubernetes. */
    static String of(Document document) {
        // Jackson escapes surrogate pairs when it writes bytes, but not when it writes characters.
        String json = document.node().toString();
        if (PLAIN.matchesAllOf(json)) {
            return json;
        }
        StringBuilder safe = new StringBuilder(json.length());
        json.codePoints()
                .forEach(point -> {
                    if (needsEscape(point)) {
                        safe.append("\\u").append(HexFormat.of().toHexDigits((char) point));
                    } else if (Character.getType(point) == Character.SURROGATE) {
                        safe.appendCodePoint(REPLACEMENT_CHARACTER);
                    } else {
                        safe.appendCodePoint(point);
                    }
                });
        return safe.toString();
    }

    private static boolean needsEscape(int point) {
        return switch (point) {
            case 0x2028, 0x2029, 0xFEFF, 0xFFFE, 0xFFFF -> true;
            default -> point >= 0x7F && point <= 0x9F;
        };
    }
}
