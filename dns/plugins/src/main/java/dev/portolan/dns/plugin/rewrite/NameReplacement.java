package dev.portolan.dns.plugin.rewrite;

import com.google.re2j.Matcher;

import dev.portolan.dns.wire.DomainName;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The TO argument of a rewrite rule: a name that may contain placeholders such as {@code {1}} for
 * regex capture groups.
 */
final class NameReplacement {
    private final String text;
    private final List<Part> parts;
    private final Optional<DomainName> name;

    /**
     * A literal or a placeholder.
     *
     * @param group the capture group, or -1 for a literal
     */
    private record Part(String text, int group) {}

    /**
     * Parses a replacement.
     *
     * @param groupCount the number of capture groups in the pattern; placeholders beyond it are
     *     literal text
     */
    NameReplacement(String text, int groupCount) {
        this.text = text;
        this.parts = parseParts(text, groupCount);
        this.name = DomainName.tryParse(text);
    }

    /**
     * Returns the unexpanded text as a domain name.
     *
     * @throws IllegalArgumentException if the text is not a valid domain name
     */
    DomainName asDomainName() {
        return name.orElseThrow(
                () -> new IllegalArgumentException("\"" + text + "\" is not a domain name"));
    }

    String text() {
        return text;
    }

    /** Returns the number of distinct capture groups that the placeholders refer to. */
    static int countReferencedGroups(String name) {
        return (int)
                parseParts(name, Integer.MAX_VALUE).stream()
                        .mapToInt(Part::group)
                        .filter(group -> group >= 0)
                        .distinct()
                        .count();
    }

    private static List<Part> parseParts(String text, int groupCount) {
        List<Part> parts = new ArrayList<>();
        int literalStart = 0;
        for (int open = text.indexOf('{'); open >= 0; open = text.indexOf('{', open + 1)) {
            int close = text.indexOf('}', open);
            int group = close < 0 ? -1 : parseGroupNumber(text.substring(open + 1, close));
            if (group >= 0 && group <= groupCount) {
                parts.add(new Part(text.substring(literalStart, open), -1));
                parts.add(new Part(text.substring(open, close + 1), group));
                literalStart = close + 1;
            }
        }
        parts.add(new Part(text.substring(literalStart), -1));
        return parts.stream().filter(part -> !part.text().isEmpty()).toList();
    }

    /** Parses one to three digits, and returns -1 for anything else. */
    private static int parseGroupNumber(String digits) {
        return digits.matches("[0-9]{1,3}") ? Integer.parseInt(digits) : -1;
    }

    /**
     * Substitutes the captured text for the placeholders. An unmatched group expands to an empty
     * string.
     */
    String expand(Matcher matcher) {
        var result = new StringBuilder();
        for (Part part : parts) {
            if (part.group() < 0) {
                result.append(part.text());
            } else if (matcher.start(part.group()) >= 0) {
                result.append(matcher.group(part.group()));
            }
        }
        return result.toString();
    }
}
