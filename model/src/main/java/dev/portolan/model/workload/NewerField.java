package dev.portolan.model.workload;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A field of a template that only members with a newer Kubernetes know.
 *
 * @param minor the oldest known version that has the field: 35 for 1.35
 * @param path such as {@code spec.template.spec.workloadRef}
 */
public record NewerField(int minor, String path) {
    /**
     * The annotation in which admission records a template's newest field, as {@link #toString}
     * formats it.
     */
    public static final String ANNOTATION = "portolan.dev/needs-kubernetes";

    private static final Pattern VERSION = Pattern.compile("v?1\\.(\\d{1,4})\\b");

    /** Reverses {@link #toString}, or returns empty for any other text. */
    public static Optional<NewerField> parse(String text) {
        int space = text.indexOf(' ');
        return space < 0
                ? Optional.empty()
                : minorOf(text).map(minor -> new NewerField(minor, text.substring(space + 1)));
    }

    /**
     * Returns the minor number of a version of Kubernetes such as {@code v1.30.2-eks-1552ad0};
     * empty for an unknown format.
     */
    public static Optional<Integer> minorOf(String version) {
        Matcher matcher = VERSION.matcher(version);
        return matcher.lookingAt()
                ? Optional.of(Integer.valueOf(matcher.group(1)))
                : Optional.empty();
    }

    public boolean isKnownTo(String version) {
        return minorOf(version).orElse(0) >= minor;
    }

    @Override
    public String toString() {
        return "1." + minor + " " + path;
    }
}
