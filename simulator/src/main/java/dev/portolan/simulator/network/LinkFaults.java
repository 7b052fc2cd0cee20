package dev.portolan.simulator.network;

import java.util.Optional;

/**
 * The network faults injected for one cluster.
 * @param cut the partition mode, or empty if the cluster is connected
 * @param frozen whether its processes are paused, so that traffic stalls
 * @param down whether its processes are killed, so that connections are refused
 * @param slowness the multiplier for its delays
 */
record LinkFaults(Optional<CutMode> cut, boolean frozen, boolean down, double slowness) {
    static final LinkFaults NONE = new LinkFaults(Optional.empty(), false, false, 1);

    LinkFaults withCut(Optional<CutMode> value) {
        return new LinkFaults(value, frozen, down, slowness);
    }

    LinkFaults withFrozen(boolean value) {
        return new LinkFaults(cut, value, down, slowness);
    }

    LinkFaults withDown(boolean value) {
        return new LinkFaults(cut, frozen, value, slowness);
    }

    LinkFaults withSlowness(double value) {
        return new LinkFaults(cut, frozen, down, value);
    }

    boolean refuses() {
        return down || cut.equals(Optional.of(CutMode.REFUSE));
    }

    boolean holds() {
        return frozen || cut.equals(Optional.of(CutMode.HANG));
    }

    /**
 * Returns the state of a connection between two clusters. A partition does not affect traffic within one cluster.
 */
    static Flow between(LinkFaults one, LinkFaults other, boolean sameEnd) {
        if (sameEnd) {
            return one.down ? Flow.RESET : one.frozen ? Flow.HELD : Flow.OPEN;
        }
        if (one.refuses() || other.refuses()) {
            return Flow.RESET;
        }
        return one.holds() || other.holds() ? Flow.HELD : Flow.OPEN;
    }

    /**
 * The effect of the faults on a connection.
 */
    enum Flow {
        OPEN,
        HELD,
        RESET
    }
}
