package dev.portolan.benchmarks.dns;

import java.time.Duration;

/**
 * The durations and the number of rounds of a DNS server comparison.
 * @param warming the warm-up of each Portolan server before the first round
 * @param time the time for which one server is under load in each round
 */
record Pace(Duration warming, Duration time, int rounds) {
    static Pace of(boolean quick) {
        return quick
                ? new Pace(Duration.ofSeconds(3), Duration.ofSeconds(1), 1)
                : new Pace(Duration.ofSeconds(15), Duration.ofSeconds(2), 5);
    }
}
