package dev.portolan.chaos.control;

import dev.portolan.control.engines.LogEngine;

import java.time.Duration;
import java.util.List;

/**
 * The result of one {@link ChaosRound}.
 *
 * @param operations the number of operations in the checked histories
 * @param events human-readable descriptions of the round's actions, in order
 * @param anomalies the violations found; empty if the round passed
 */
public record RoundResult(
        LogEngine engine,
        FaultKind kind,
        long seed,
        int acknowledgedWrites,
        int operations,
        Duration duration,
        List<String> events,
        List<String> anomalies) {
    public RoundResult {
        events = List.copyOf(events);
        anomalies = List.copyOf(anomalies);
    }

    public boolean passed() {
        return anomalies.isEmpty();
    }
}
