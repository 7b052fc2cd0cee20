package dev.portolan.chaos.control;

import dev.portolan.control.Engine;

import java.time.Duration;
import java.util.List;

/**
 * The result of one {@link Round}.
 * @param operations the number of operations in the checked histories
 * @param events human-readable descriptions of the round's actions, in order
 * @param anomalies the violations found; empty if the round passed
 */
public record RoundResult(
        Engine engine,
        Kind kind,
        long seed,
        int acknowledged,
        int operations,
        Duration took,
        List<String> events,
        List<String> anomalies) {
    public RoundResult {
        events = List.copyOf(events);
        anomalies = List.copyOf(anomalies);
    }

    public boolean isFine() {
        return anomalies.isEmpty();
    }
}
