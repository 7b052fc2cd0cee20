package dev.portolan.chaos.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The event log of one run: a line per event, prefixed with the virtual seconds since the start.
 */
final class SimulationTrace {
    private final SimulationClock clock;
    private final Instant start;
    private final List<String> lines = new ArrayList<>();

    SimulationTrace(SimulationClock clock) {
        this.clock = clock;
        this.start = clock.now();
    }

    void add(String event) {
        long millis = Duration.between(start, clock.now()).toMillis();
        lines.add("%d.%03d %s".formatted(millis / 1000, millis % 1000, event));
    }

    List<String> lines() {
        return List.copyOf(lines);
    }
}
