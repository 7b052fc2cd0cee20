package dev.portolan.dns.plugin;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parser for Go's duration syntax, which Corefiles use: {@code 30s}, {@code 1m30s}, {@code 0.5s}.
 */
public final class GoDuration {
    private static final Pattern DURATION =
            Pattern.compile("(?:[0-9]+(?:\\.[0-9]+)?(?:ns|us|µs|ms|s|m|h))+");
    private static final Pattern COMPONENT =
            Pattern.compile("([0-9]+(?:\\.[0-9]+)?)(ns|us|µs|ms|s|m|h)");
    private static final Map<String, Long> NANOS_PER_UNIT =
            Map.of(
                    "ns", 1L,
                    "us", 1_000L,
                    "µs", 1_000L,
                    "ms", 1_000_000L,
                    "s", 1_000_000_000L,
                    "m", 60_000_000_000L,
                    "h", 3_600_000_000_000L);

    private GoDuration() {}

    /**
     * Parses a non-negative duration.
     *
     * @throws IllegalArgumentException if {@code text} is invalid
     */
    public static Duration parse(String text) {
        if (text.equals("0")) {
            return Duration.ZERO;
        }
        if (!DURATION.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not a duration such as 30s or 1m30s");
        }
        double nanos = 0;
        Matcher part = COMPONENT.matcher(text);
        while (part.find()) {
            nanos +=
                    Double.parseDouble(part.group(1))
                            * NANOS_PER_UNIT.getOrDefault(part.group(2), 0L);
        }
        return Duration.ofNanos(Math.round(nanos));
    }
}
