package dev.portolan.model.resource;

import java.util.regex.Pattern;

/**
 * The syntax of Kubernetes label keys and values. Annotation keys have the same syntax; annotation
 * values are unrestricted.
 */
public final class LabelSyntax {
    /** The limit on the keys and values of an object's annotations together. */
    public static final int MAX_ANNOTATIONS_BYTES = 256 * 1024;

    private static final int MAX_PREFIX_LENGTH = 253;
    private static final int MAX_KEY_LENGTH = MAX_PREFIX_LENGTH + 1 + 63;
    private static final Pattern KEY =
            Pattern.compile(
                    "([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?"
                            + "[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?");
    private static final Pattern VALUE =
            Pattern.compile("([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?");

    private static final Pattern DNS_LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    private LabelSyntax() {}

    /** Returns true for a valid key, such as {@code tier} or {@code example.com/tier}. */
    public static boolean isKey(String key) {
        // Check the length first, because the pattern recurses once for every dot.
        return key.length() <= MAX_KEY_LENGTH
                && key.indexOf('/') <= MAX_PREFIX_LENGTH
                && KEY.matcher(key).matches();
    }

    public static boolean isValue(String value) {
        return VALUE.matcher(value).matches();
    }

    /** Returns true for a DNS label in lower case (RFC 1123), such as the name of a namespace. */
    public static boolean isDnsLabel(String text) {
        return DNS_LABEL.matcher(text).matches();
    }
}
