package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;
import dev.portolan.model.simulation.VirtualTime;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * A simulated network that can delay, drop, duplicate and reorder Raft messages, and block links.
 */
final class SimulatedRaftNetwork {
    /** The callback for delivered messages. */
    interface Receiver {
        void receive(NodeName to, NodeName from, RaftMessage message);

        /** Reports that part of a large message has arrived. */
        void onPartialMessage(NodeName to, NodeName from);
    }

    /**
     * The behavior of all links.
     *
     * @param maxDelayNanos the upper bound of the random delay
     * @param lossRate the fraction of messages dropped
     * @param duplicationRate the fraction delivered twice
     * @param reorderRate the fraction that may be reordered, as happens across a reconnect
     * @param transferNanos the time for which a message with entries occupies the link, or 0 for
     *     unlimited bandwidth
     */
    record Quality(
            long maxDelayNanos,
            double lossRate,
            double duplicationRate,
            double reorderRate,
            long transferNanos) {
        static final Quality GOOD = new Quality(1_000_000, 0, 0, 0, 0);

        /** Returns a lossless link on which only messages with entries are slow. */
        static Quality lowBandwidth(long transferNanos) {
            return new Quality(1_000_000, 0, 0, 0, transferNanos);
        }
    }

    /** The interval between progress reports while a large message is arriving. */
    private static final long PROGRESS_INTERVAL_NANOS = 50_000_000;

    /** The number of large messages that can queue on a slow link. Further ones are dropped. */
    private static final int MAX_QUEUED_MESSAGES = 4;

    private record Link(NodeName from, NodeName to) {}

    private final VirtualTime time;
    private final RandomGenerator random;
    private final Receiver receiver;
    private final Set<Link> blocked = new HashSet<>();
    private final Map<Link, Long> lastArrivals = new HashMap<>();
    private Quality quality = Quality.GOOD;

    SimulatedRaftNetwork(VirtualTime time, RandomGenerator random, Receiver receiver) {
        this.time = time;
        this.random = random;
        this.receiver = receiver;
    }

    void send(NodeName from, OutboundMessage outbound) {
        Link link = new Link(from, outbound.to());
        if (blocked.contains(link) || chance(quality.lossRate)) {
            return;
        }
        transmit(link, outbound.message());
        if (chance(quality.duplicationRate)) {
            transmit(link, outbound.message());
        }
    }

    void setQuality(Quality next) {
        quality = next;
    }

    /** Blocks a link in one direction only. */
    void block(NodeName from, NodeName to) {
        blocked.add(new Link(from, to));
    }

    /** Blocks both directions between a node and each of the others. */
    void isolate(NodeName node, Collection<NodeName> others) {
        others.forEach(other -> {
            block(node, other);
            block(other, node);
        });
    }

    void heal() {
        blocked.clear();
    }

    private void transmit(Link link, RaftMessage message) {
        long arrivalTime = time.now() + 50_000 + random.nextLong(quality.maxDelayNanos);
        if (quality.transferNanos > 0
                && message instanceof RaftMessage.AppendEntries append
                && !append.entries().isEmpty()) {
            long transferStart = Math.max(arrivalTime, lastArrivals.getOrDefault(link, 0L));
            if (transferStart - arrivalTime > MAX_QUEUED_MESSAGES * quality.transferNanos) {
                return;
            }
            arrivalTime = transferStart + quality.transferNanos;
            for (long progressTime = transferStart + PROGRESS_INTERVAL_NANOS;
                    progressTime < arrivalTime;
                    progressTime += PROGRESS_INTERVAL_NANOS) {
                scheduleDelivery(
                        progressTime, link, () -> receiver.onPartialMessage(link.to, link.from));
            }
        }
        if (!chance(quality.reorderRate)) {
            arrivalTime = Math.max(arrivalTime, lastArrivals.getOrDefault(link, 0L));
            lastArrivals.put(link, arrivalTime);
        }
        scheduleDelivery(arrivalTime, link, () -> receiver.receive(link.to, link.from, message));
    }

    private void scheduleDelivery(long arrivalTime, Link link, Runnable delivery) {
        time.scheduleAt(
                arrivalTime,
                () -> {
                    if (!blocked.contains(link)) {
                        delivery.run();
                    }
                });
    }

    private boolean chance(double probability) {
        return probability > 0 && random.nextDouble() < probability;
    }
}
