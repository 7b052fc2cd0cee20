package dev.portolan.interpreters.cel;

import com.google.common.base.Splitter;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Kubernetes' library for semantic versions.
 *
 * @see <a href="https://semver.org/spec/v2.0.0.html">Semantic Versioning 2.0.0</a>
 */
final class SemverFunctions {
    private static final int MAX_CHARACTERS = 256;
    private static final String NUMBER = "(0|[1-9]\\d{0,17})";
    private static final String IDENTIFIER = "(?!0\\d+(?:[.+]|$))[0-9A-Za-z-]++";
    private static final Pattern SYNTAX =
            Pattern.compile(
                    "%1$s\\.%1$s\\.%1$s(?:-(%2$s(?:\\.%2$s)*+))?".formatted(NUMBER, IDENTIFIER)
                            + "(?:\\+[0-9A-Za-z-]++(?:\\.[0-9A-Za-z-]++)*+)?");
    private static final Pattern LOOSE =
            Pattern.compile("v?0*(\\d+)(?:\\.0*(\\d+)(?:\\.0*(\\d+)(.*))?)?");

    private record Version(long major, long minor, long patch, List<String> preRelease)
            implements OpaqueValue {
        @Override
        public String typeName() {
            return "Semver";
        }
    }

    private SemverFunctions() {}

    static void addTo(CelLibrary library) {
        library.addComparisons("Semver", Version.class, SemverFunctions::compare);
        library.addParser("semver(string): Semver", SemverFunctions::parse);
        library.addParser("semver(string, bool): Semver", SemverFunctions::parse);
        library.addSyntaxTest("isSemver(string): bool", SemverFunctions::parse);
        library.addSyntaxTest("isSemver(string, bool): bool", SemverFunctions::parse);
        library.add("Semver.major(): int", a -> a.get(0, Version.class).major());
        library.add("Semver.minor(): int", a -> a.get(0, Version.class).minor());
        library.add("Semver.patch(): int", a -> a.get(0, Version.class).patch());
    }

    private static OpaqueValue parse(CelOverload.Arguments a) {
        return parse(a.text(0), a.values().getLast().equals(true));
    }

    static OpaqueValue parse(String text, boolean isLoose) {
        if (text.length() > MAX_CHARACTERS) {
            throw new CelException("a version has at most " + MAX_CHARACTERS + " characters");
        }
        Matcher parts = SYNTAX.matcher(isLoose ? normalize(text) : text);
        if (!parts.matches()) {
            throw new CelException("\"" + text + "\" is not a semantic version");
        }
        return new Version(
                Long.parseLong(parts.group(1)),
                Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3)),
                parts.group(4) == null ? List.of() : Splitter.on('.').splitToList(parts.group(4)));
    }

    /** Removes a leading v and leading zeros, and adds a missing minor or patch number. */
    private static String normalize(String text) {
        Matcher parts = LOOSE.matcher(text);
        return !parts.matches()
                ? text
                : parts.group(1)
                        + "."
                        + Objects.requireNonNullElse(parts.group(2), "0")
                        + "."
                        + Objects.requireNonNullElse(parts.group(3), "0")
                        + Objects.requireNonNullElse(parts.group(4), "");
    }

    private static int compare(Version left, Version right) {
        Comparator<String> identifiers =
                Comparator.<String>comparingInt(part ->
                                part.chars().allMatch(Character::isDigit)
                                        ? part.length()
                                        : Integer.MAX_VALUE)
                        .thenComparing(Comparator.naturalOrder());
        return Comparator.comparingLong(Version::major)
                .thenComparingLong(Version::minor)
                .thenComparingLong(Version::patch)
                .thenComparing(version -> version.preRelease().isEmpty())
                .thenComparing(
                        Version::preRelease,
                        com.google.common.collect.Comparators.lexicographical(identifiers))
                .compare(left, right);
    }
}
