package dev.portolan.simulator.network;

import java.util.Optional;

/**
 * The network faults injected for one cluster.
 *
 * @param partition the partition mode, or empty if the cluster is connected
 * @param frozen whether its processes are paused, so that traffic stalls
 * @param down whether its processes are killed, so that connections are refused
 * @param delayFactor the multiplier for its delays
 */
record LinkFaults(
        Optional<PartitionMode> partition, boolean frozen, boolean down, double delayFactor) {
    static final LinkFaults NONE = new LinkFaults(Optional.empty(), false, false, 1);

    LinkFaults withPartition(Optional<PartitionMode> value) {
        return new LinkFaults(value, frozen, down, delayFactor);
    }

    LinkFaults withFrozen(boolean value) {
        return new LinkFaults(partition, value, down, delayFactor);
    }

    LinkFaults withDown(boolean value) {
        return new LinkFaults(partition, frozen, value, delayFactor);
    }

    LinkFaults withDelayFactor(double value) {
        return new LinkFaults(partition, frozen, down, value);
    }

    boolean refuses() {
        return down || partition.equals(Optional.of(PartitionMode.REFUSE));
    }

    boolean stalls() {
        return frozen || partition.equals(Optional.of(PartitionMode.HANG));
    }

    /**
     * Returns the state of a connection between two clusters. A partition does not affect traffic
     * within one cluster.
     */
    static Flow between(LinkFaults first, LinkFaults second, boolean sameCluster) {
        if (sameCluster) {
            return first.down ? Flow.RESET : first.frozen ? Flow.STALLED : Flow.OPEN;
        }
        if (first.refuses() || second.refuses()) {
            return Flow.RESET;
        }
        return first.stalls() || second.stalls() ? Flow.STALLED : Flow.OPEN;
    }

    /** The effect of the faults on a connection. */
    enum Flow {
        OPEN,
        STALLED,
        RESET
    }
}
