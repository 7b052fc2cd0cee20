package dev.portolan.simulator.network;

import dev.portolan.model.cluster.ClusterName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;

/**
 * The simulated network between the member clusters and the control cluster.
 * 
 * <p>Every listener is behind a proxy, which identifies the client's cluster by its source address and delays each direction by half the round-trip time. Connection setup is not delayed. Changes to delays and faults also apply to open connections. Thread-safe.
 */
public final class SimulatedNetwork implements AutoCloseable {
    /**
 * The name of the control cluster. Clients outside every member's address range count as part of it.
 */
    public static final ClusterName CONTROL = new ClusterName("control");

    private static final Logger log = LoggerFactory.getLogger(SimulatedNetwork.class);

    private final RoundTripTable table;
    private final List<LinkProxy> proxies = new CopyOnWriteArrayList<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private volatile NetworkState state;

    /**
 * @param control the region of the control cluster
 */
    public SimulatedNetwork(RoundTripTable table, Location control) {
        this.table = table;
        this.state = NetworkState.EMPTY.with(CONTROL, control, "");
    }

    /**
 * Adds a cluster to the network.
 * @param prefix the first three octets of its addresses, such as {@code 127.20.1}
 * @throws IllegalArgumentException if the table lacks the round-trip time to another cluster
 */
    public void join(ClusterName end, Location location, String prefix) {
        state.ends().values().forEach(other -> table.millis(location, other.location()));
        change(before -> before.with(end, location, prefix));
    }

    /**
 * Starts a proxy in front of a listener.
 * @param end the cluster that owns the listener
 * @param listen the address that clients connect to; port 0 selects an ephemeral port
 * @param backend the listener's real address
 * @return the proxy's bound address
 */
    public InetSocketAddress expose(
            ClusterName end, InetSocketAddress listen, InetSocketAddress backend) {
        var proxy = new LinkProxy(this, end, listen, backend);
        try {
            proxy.open();
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot listen on " + listen + " for " + end + ": " + e.getMessage(), e);
        }
        proxies.add(proxy);
        return proxy.address();
    }

    /**
 * Stops the proxy at {@code listen} and resets its connections.
 */
    public void withdraw(InetSocketAddress listen) {
        proxies.removeIf(proxy -> {
            boolean meant = proxy.address().equals(listen);
            if (meant) {
                proxy.close();
            }
            return meant;
        });
    }

    /**
 * Overrides the round-trip time between two clusters, for bytes sent from now on.
 */
    public void setRoundTrip(ClusterName a, ClusterName b, double millis) {
        if (!(millis >= 0)) {
            throw new IllegalArgumentException("the round-trip time must not be negative: " + millis);
        }
        known(a);
        known(b);
        log.info("event=network_round_trip a={} b={} millis={}", a, b, millis);
        change(before -> before.withRoundTrip(a, b, millis));
    }

    /**
 * Returns the current round-trip time between two clusters, ignoring faults.
 */
    public double roundTrip(ClusterName a, ClusterName b) {
        if (a.equals(b)) {
            return 0;
        }
        NetworkState now = state;
        return now.roundTrip(a, b)
                .orElseGet(() -> table.millis(known(a).location(), known(b).location()));
    }

    /**
 * Partitions a cluster from all others.
 */
    public void cut(ClusterName end, CutMode mode) {
        fault(end, "cut-" + mode, faults -> faults.withCut(Optional.of(mode)));
    }

    /**
 * Multiplies the delays to and from a cluster.
 */
    public void slow(ClusterName end, double factor) {
        if (!(factor >= 0)) {
            throw new IllegalArgumentException("the delay factor must not be negative: " + factor);
        }
        fault(end, "slow-" + factor, faults -> faults.withSlowness(factor));
    }

    /**
 * Ends a cluster's partition and resets its delay factor. Stalled bytes are then delivered.
 */
    public void restore(ClusterName end) {
        fault(end, "restored", faults -> faults.withCut(Optional.empty()).withSlowness(1));
    }

    /**
 * Stalls or releases a cluster's traffic, to simulate paused processes.
 */
    public void freeze(ClusterName end, boolean frozen) {
        fault(end, frozen ? "frozen" : "thawed", faults -> faults.withFrozen(frozen));
    }

    /**
 * Refuses or accepts a cluster's connections, to simulate killed processes.
 */
    public void takeDown(ClusterName end, boolean down) {
        fault(end, down ? "down" : "up", faults -> faults.withDown(down));
    }

    @Override
    public void close() {
        proxies.forEach(LinkProxy::close);
        proxies.clear();
    }

    /**
 * Returns the cluster whose range contains the address, or {@link #CONTROL}.
 */
    ClusterName endOf(InetAddress address) {
        String text = address.getHostAddress();
        String prefix = text.substring(0, Math.max(0, text.lastIndexOf('.')));
        return state.ends().entrySet().stream()
                .filter(end -> end.getValue().prefix().equals(prefix))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(CONTROL);
    }

    /**
 * Returns half the round-trip time, scaled by both clusters' delay factors.
 */
    Duration delay(ClusterName a, ClusterName b) {
        double slowness = known(a).faults().slowness() * known(b).faults().slowness();
        return Duration.ofNanos((long) (roundTrip(a, b) / 2 * slowness * 1e6));
    }

    LinkFaults.Flow flow(ClusterName a, ClusterName b) {
        return LinkFaults.between(known(a).faults(), known(b).faults(), a.equals(b));
    }

    boolean refuses(ClusterName end) {
        return known(end).faults().refuses();
    }

    /**
 * Blocks while traffic between two clusters is stalled. Returns false if the connection must be reset.
 */
    boolean awaitOpen(ClusterName a, ClusterName b) throws InterruptedException {
        LinkFaults.Flow flow = flow(a, b);
        if (flow == LinkFaults.Flow.HELD) {
            lock.lockInterruptibly();
            try {
                for (flow = flow(a, b); flow == LinkFaults.Flow.HELD; flow = flow(a, b)) {
                    changed.await();
                }
            } finally {
                lock.unlock();
            }
        }
        return flow == LinkFaults.Flow.OPEN;
    }

    private void fault(ClusterName end, String what, UnaryOperator<LinkFaults> fault) {
        known(end);
        log.info("event=network_fault cluster={} fault={}", end, what);
        change(before -> before.withFaults(end, fault));
        proxies.forEach(LinkProxy::reconsider);
    }

    private NetworkState.End known(ClusterName end) {
        NetworkState.End found = state.ends().get(end);
        if (found == null) {
            throw new IllegalArgumentException(
                    "cluster " + end + " is not in this network; known clusters: " + state.ends().keySet());
        }
        return found;
    }

    private void change(UnaryOperator<NetworkState> change) {
        lock.lock();
        try {
            state = change.apply(state);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
 * The immutable configuration of the network: clusters, their faults, and round-trip overrides.
 */
    private record NetworkState(
            Map<ClusterName, End> ends, Map<ClusterName, Map<ClusterName, Double>> roundTrips) {
        static final NetworkState EMPTY = new NetworkState(Map.of(), Map.of());

        record End(Location location, String prefix, LinkFaults faults) {}

        NetworkState with(ClusterName end, Location location, String prefix) {
            Map<ClusterName, End> more = new HashMap<>(ends);
            more.put(end, new End(location, prefix, LinkFaults.NONE));
            return new NetworkState(Map.copyOf(more), roundTrips);
        }

        NetworkState withFaults(ClusterName end, UnaryOperator<LinkFaults> fault) {
            Map<ClusterName, End> changed = new HashMap<>(ends);
            changed.computeIfPresent(
                    end, (name, was) -> new End(was.location, was.prefix, fault.apply(was.faults)));
            return new NetworkState(Map.copyOf(changed), roundTrips);
        }

        NetworkState withRoundTrip(ClusterName a, ClusterName b, double millis) {
            Map<ClusterName, Map<ClusterName, Double>> changed = new HashMap<>(roundTrips);
            changed.merge(a, Map.of(b, millis), NetworkState::merged);
            changed.merge(b, Map.of(a, millis), NetworkState::merged);
            return new NetworkState(ends, Map.copyOf(changed));
        }

        Optional<Double> roundTrip(ClusterName a, ClusterName b) {
            return Optional.ofNullable(roundTrips.getOrDefault(a, Map.of()).get(b));
        }

        private static Map<ClusterName, Double> merged(
                Map<ClusterName, Double> old, Map<ClusterName, Double> more) {
            Map<ClusterName, Double> all = new HashMap<>(old);
            all.putAll(more);
            return Map.copyOf(all);
        }
    }
}
