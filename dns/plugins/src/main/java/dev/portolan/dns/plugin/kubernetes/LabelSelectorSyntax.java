package dev.portolan.dns.plugin.kubernetes;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A syntax check for label selectors in {@code kubectl -l} format. The API server evaluates the
 * selectors; this check reports mistakes when the Corefile is loaded.
 */
final class LabelSelectorSyntax {
    private static final String KEY = "[A-Za-z0-9](?:[A-Za-z0-9_./-]*[A-Za-z0-9])?";
    private static final String VALUE = "(?:[A-Za-z0-9](?:[A-Za-z0-9_.-]*[A-Za-z0-9])?)?";
    private static final String VALUES = "\\(\\s*" + VALUE + "\\s*(?:,\\s*" + VALUE + "\\s*)*\\)";
    private static final Pattern REQUIREMENT =
            Pattern.compile(
                    "!?\\s*"
                            + KEY
                            + "|"
                            + KEY
                            + "\\s*(?:==?|!=)\\s*"
                            + VALUE
                            + "|"
                            + KEY
                            + "\\s+(?:in|notin)\\s*"
                            + VALUES);
    private static final Pattern COMMA_OUTSIDE_SETS = Pattern.compile(",(?![^(]*\\))");

    private LabelSelectorSyntax() {}

    /** Returns the first malformed requirement, or empty if the selector is valid. */
    static Optional<String> firstInvalidRequirement(String selector) {
        return COMMA_OUTSIDE_SETS
                .splitAsStream(selector)
                .map(String::trim)
                .filter(part -> !REQUIREMENT.matcher(part).matches())
                .findFirst();
    }
}
