package dev.portolan.simulator.network;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.Optional;

/**
 * The network faults injected for one cluster.
 *
 * @param partition the partition mode, or empty if the cluster is connected
 * @param frozen whether its processes are paused, so that traffic stalls
 * @param down whether its processes are killed, so that connections are refused
 * @param delayFactor the multiplier for its delays
 */
@RecordBuilder
record LinkFaults(
        Optional<PartitionMode> partition, boolean frozen, boolean down, double delayFactor)
        implements LinkFaultsBuilder.With {
    static final LinkFaults NONE = new LinkFaults(Optional.empty(), false, false, 1);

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
