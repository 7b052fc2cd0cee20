package dev.portolan.dns.plugin.auto;

import dev.portolan.dns.wire.DomainName;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rule by which {@code auto} recognizes zone files and derives each zone's origin from the file name.
 * @param pattern a regular expression with at least one group, matched anywhere in the file name
 * @param origin the origin, in which <code>{1}</code> expands to the first group
 */
record ZoneFileNames(Pattern pattern, String origin) {
    static final ZoneFileNames DEFAULT = new ZoneFileNames(Pattern.compile("db\\.(.*)"), "{1}");

    private static final Pattern REFERENCE = Pattern.compile("\\{([0-9]+)}");

    /**
 * Returns the origin for a file, or empty if the file name does not match or yields an invalid domain name.
 */
    Optional<DomainName> zoneOf(String fileName) {
        Matcher found = pattern.matcher(fileName);
        if (!found.find()) {
            return Optional.empty();
        }
        String name =
                REFERENCE
                        .matcher(origin)
                        .replaceAll(reference ->
                                Matcher.quoteReplacement(
                                        group(found, Integer.parseInt(reference.group(1)))));
        try {
            return name.isEmpty() ? Optional.empty() : Optional.of(DomainName.parse(name));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static String group(Matcher found, int number) {
        String text = number > found.groupCount() ? null : found.group(number);
        return text == null ? "" : text;
    }
}
