package dev.portolan.compat.migrate;

import java.util.Comparator;
import java.util.Locale;

/**
 * A part of the input that is not translated, or that means something else afterwards.
 *
 * @param subject the object's kind and name and the field's path; empty for a whole file
 */
public record Finding(String file, int line, Severity severity, String subject, String message) {
    static final Comparator<Finding> ORDER =
            Comparator.comparing(Finding::file)
                    .thenComparingInt(Finding::line)
                    .thenComparing(Finding::toString);

    public enum Severity {
        /** The output lacks the setting, or Portolan would refuse the output. */
        LOST,
        /** The output has the nearest equivalent, or needs none. */
        CHANGED
    }

    /** Returns the finding in the format of compilers, which editors can follow. */
    @Override
    public String toString() {
        return "%s:%d: %s: %s%s"
                .formatted(
                        file,
                        line,
                        severity.name().toLowerCase(Locale.ROOT),
                        subject.isEmpty() ? "" : subject + ": ",
                        message);
    }
}
