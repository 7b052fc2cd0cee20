package dev.portolan.chaos.federation;

import dev.portolan.model.resource.WatchEvent;

/** A digest of everything that happens in a run. {@code -Dportolan.trace=true} also prints it. */
final class Trace {
    private static final boolean PRINTS = Boolean.getBoolean("portolan.trace");

    private final FederationClock clock;
    private long digest;

    Trace(FederationClock clock) {
        this.clock = clock;
    }

    void add(String event) {
        String line = clock.elapsed().toMillis() / 1000.0 + " " + event;
        digest = 31 * digest + line.hashCode();
        if (PRINTS) {
            System.out.println(line);
        }
    }

    void add(String cluster, WatchEvent change) {
        add(cluster + " " + change.type() + " " + change.object().key());
    }

    long digest() {
        return digest;
    }
}
