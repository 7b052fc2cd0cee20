package dev.portolan.model.workload;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The part of the grammar of container image references that decides the default pull policy. */
public final class ImageReference {
    private static final int MAX_LENGTH = 512;
    private static final int MAX_NAME_LENGTH = 255;
    private static final Pattern REFERENCE =
            Pattern.compile(
                    "(?<name>(?:[A-Za-z0-9][-A-Za-z0-9.]*+(?::\\d++)?/)?[a-z0-9](?:[-a-z0-9._/]*[a-z0-9])?)"
                        + "(?::(?<tag>\\w[-\\w.]{0,127}+))?(?<digest>@\\w++:\\p{XDigit}{32,})?");

    private ImageReference() {}

    /**
     * Returns true for a valid reference with the tag {@code latest}, or without tag and digest.
     */
    public static boolean meansLatest(String image) {
        Matcher reference = REFERENCE.matcher(image);
        if (image.length() > MAX_LENGTH
                || !reference.matches()
                || reference.end("name") > MAX_NAME_LENGTH) {
            return false;
        }
        String tag = reference.group("tag");
        return tag == null ? reference.group("digest") == null : tag.equals("latest");
    }
}
