package dev.portolan.benchmarks.dns;

import java.time.Duration;

/**
 * The durations and the number of rounds of a DNS server comparison.
 *
 * @param warmUp the warm-up of each Portolan server before the first round
 * @param roundDuration the time for which one server is under load in each round
 */
record RoundTiming(Duration warmUp, Duration roundDuration, int rounds) {
    static RoundTiming of(boolean quick) {
        return quick
                ? new RoundTiming(Duration.ofSeconds(1), Duration.ofMillis(500), 1)
                : new RoundTiming(Duration.ofSeconds(15), Duration.ofSeconds(2), 5);
    }

    RoundTiming stretched(int warmUpFactor, int roundFactor) {
        return new RoundTiming(
                warmUp.multipliedBy(warmUpFactor), roundDuration.multipliedBy(roundFactor), rounds);
    }
}
