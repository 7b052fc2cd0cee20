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
final class Network {
    /**
 * The callback for delivered messages.
 */
    interface Receiver {
        void receive(NodeName to, NodeName from, Message message);

        /**
 * Reports that part of a large message has arrived.
 */
        void arriving(NodeName to, NodeName from);
    }

    /**
 * The behavior of all links.
 * @param delay the upper bound of the random delay
 * @param lost the fraction of messages dropped
 * @param doubled the fraction delivered twice
 * @param overtaken the fraction that may be reordered, as happens across a reconnect
 * @param carrying the time for which a message with entries occupies the link, or 0 for unlimited bandwidth
 */
    record Quality(long delay, double lost, double doubled, double overtaken, long carrying) {
        static final Quality GOOD = new Quality(1_000_000, 0, 0, 0, 0);

        /**
 * Returns a lossless link on which only messages with entries are slow.
 */
        static Quality narrow(long carrying) {
            return new Quality(1_000_000, 0, 0, 0, carrying);
        }
    }

    /**
 * The interval between progress reports while a large message is arriving.
 */
    private static final long PIECE = 50_000_000;

    /**
 * The number of large messages that can queue on a slow link. Further ones are dropped.
 */
    private static final int WAITING = 4;

    private record Link(NodeName from, NodeName to) {}

    private final VirtualTime time;
    private final RandomGenerator random;
    private final Receiver receiver;
    private final Set<Link> cut = new HashSet<>();
    private final Map<Link, Long> arrivals = new HashMap<>();
    private Quality quality = Quality.GOOD;

    Network(VirtualTime time, RandomGenerator random, Receiver receiver) {
        this.time = time;
        this.random = random;
        this.receiver = receiver;
    }

    void send(NodeName from, Letter letter) {
        Link link = new Link(from, letter.to());
        if (cut.contains(link) || happens(quality.lost)) {
            return;
        }
        carry(link, letter.message());
        if (happens(quality.doubled)) {
            carry(link, letter.message());
        }
    }

    void become(Quality next) {
        quality = next;
    }

    /**
 * Blocks a link in one direction only.
 */
    void cut(NodeName from, NodeName to) {
        cut.add(new Link(from, to));
    }

    /**
 * Blocks both directions between a node and each of the others.
 */
    void cutOff(NodeName one, Collection<NodeName> others) {
        others.forEach(other -> {
            cut(one, other);
            cut(other, one);
        });
    }

    void heal() {
        cut.clear();
    }

    private void carry(Link link, Message message) {
        long at = time.now() + 50_000 + random.nextLong(quality.delay);
        if (quality.carrying > 0
                && message instanceof Message.Append append
                && !append.entries().isEmpty()) {
            long begin = Math.max(at, arrivals.getOrDefault(link, 0L));
            if (begin - at > WAITING * quality.carrying) {
                return;
            }
            at = begin + quality.carrying;
            for (long part = begin + PIECE; part < at; part += PIECE) {
                arrive(part, link, () -> receiver.arriving(link.to, link.from));
            }
        }
        if (!happens(quality.overtaken)) {
            at = Math.max(at, arrivals.getOrDefault(link, 0L));
            arrivals.put(link, at);
        }
        arrive(at, link, () -> receiver.receive(link.to, link.from, message));
    }

    private void arrive(long at, Link link, Runnable what) {
        time.at(
                at,
                () -> {
                    if (!cut.contains(link)) {
                        what.run();
                    }
                });
    }

    private boolean happens(double share) {
        return share > 0 && random.nextDouble() < share;
    }
}
