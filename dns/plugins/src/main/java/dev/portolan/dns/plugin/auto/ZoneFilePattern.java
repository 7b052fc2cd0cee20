package dev.portolan.dns.plugin.auto;

import dev.portolan.dns.wire.DomainName;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rule by which {@code auto} recognizes zone files and derives each zone's origin from the file
 * name.
 *
 * @param pattern a regular expression with at least one group, matched anywhere in the file name
 * @param originTemplate the origin, in which <code>{1}</code> expands to the first group
 */
record ZoneFilePattern(Pattern pattern, String originTemplate) {
    static final ZoneFilePattern DEFAULT = new ZoneFilePattern(Pattern.compile("db\\.(.*)"), "{1}");

    private static final Pattern GROUP_REFERENCE = Pattern.compile("\\{([0-9]+)}");

    /**
     * Returns the origin for a file, or empty if the file name does not match or yields an invalid
     * domain name.
     */
    Optional<DomainName> zoneOf(String fileName) {
        Matcher matcher = pattern.matcher(fileName);
        if (!matcher.find()) {
            return Optional.empty();
        }
        String name =
                GROUP_REFERENCE
                        .matcher(originTemplate)
                        .replaceAll(reference ->
                                Matcher.quoteReplacement(
                                        group(matcher, Integer.parseInt(reference.group(1)))));
        return name.isEmpty() ? Optional.empty() : DomainName.tryParse(name);
    }

    private static String group(Matcher matcher, int number) {
        String text = number > matcher.groupCount() ? null : matcher.group(number);
        return text == null ? "" : text;
    }
}
