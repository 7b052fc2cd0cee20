package dev.portolan.simulator.network;

import dev.portolan.model.cluster.ClusterName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/**
 * The simulated network between the member clusters and the control cluster.
 *
 * <p>Every listener is behind a proxy, which identifies the client's cluster by its source address
 * and delays each direction by half the round-trip time. Connection setup is not delayed. Changes
 * to delays and faults also apply to open connections. Thread-safe.
 */
public final class SimulatedNetwork implements AutoCloseable {
    /**
     * The name of the control cluster. Clients outside every member's address range count as part
     * of it.
     */
    public static final ClusterName CONTROL = new ClusterName("control");

    private static final Logger LOG = LoggerFactory.getLogger(SimulatedNetwork.class);

    private final RoundTripTable table;
    private final List<ListenerProxy> proxies = new CopyOnWriteArrayList<>();
    private final Map<ClusterName, Site> sites = new ConcurrentHashMap<>();

    /** The round-trip times in milliseconds that override the table, by pair of clusters. */
    private final Map<Set<ClusterName>, Double> roundTrips = new ConcurrentHashMap<>();

    private record Site(CloudRegion location, String prefix, LinkFaults faults) {}

    /**
     * @param controlLocation the region of the control cluster
     */
    public SimulatedNetwork(RoundTripTable table, CloudRegion controlLocation) {
        this.table = table;
        sites.put(CONTROL, new Site(controlLocation, "", LinkFaults.NONE));
    }

    /**
     * Adds a cluster to the network.
     *
     * @param prefix the first three octets of its addresses, such as {@code 127.20.1}
     * @throws IllegalArgumentException if the table lacks the round-trip time to another cluster
     */
    public void join(ClusterName cluster, CloudRegion location, String prefix) {
        sites.values().forEach(other -> table.millis(location, other.location()));
        sites.put(cluster, new Site(location, prefix, LinkFaults.NONE));
    }

    /**
     * Starts a proxy in front of a listener.
     *
     * @param cluster the cluster that owns the listener
     * @param listen the address that clients connect to; port 0 selects an ephemeral port
     * @param backend the listener's real address
     * @return the proxy's bound address
     */
    public InetSocketAddress expose(
            ClusterName cluster, InetSocketAddress listen, InetSocketAddress backend) {
        var proxy = new ListenerProxy(this, cluster, listen, backend);
        try {
            proxy.open();
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot listen on " + listen + " for " + cluster + ": " + e.getMessage(), e);
        }
        proxies.add(proxy);
        return proxy.address();
    }

    /** Stops the proxy at {@code listen} and resets its connections. */
    public void withdraw(InetSocketAddress listen) {
        proxies.removeIf(proxy -> {
            boolean matches = proxy.address().equals(listen);
            if (matches) {
                proxy.close();
            }
            return matches;
        });
    }

    /** Overrides the round-trip time between two clusters, for bytes sent from now on. */
    public void setRoundTrip(ClusterName a, ClusterName b, double millis) {
        if (!(millis >= 0)) {
            throw new IllegalArgumentException(
                    "the round-trip time must not be negative: " + millis);
        }
        requireSite(a);
        requireSite(b);
        LOG.info("event=network-round-trip a={} b={} millis={}", a, b, millis);
        roundTrips.put(Set.copyOf(List.of(a, b)), millis);
    }

    /** Returns the current round-trip time between two clusters, ignoring faults. */
    public double roundTripMillis(ClusterName a, ClusterName b) {
        if (a.equals(b)) {
            return 0;
        }
        return Optional.ofNullable(roundTrips.get(Set.of(a, b)))
                .orElseGet(
                        () -> table.millis(requireSite(a).location(), requireSite(b).location()));
    }

    /** Partitions a cluster from all others. */
    public void partition(ClusterName cluster, PartitionMode mode) {
        updateFaults(cluster, "cut-" + mode, faults -> faults.withPartition(Optional.of(mode)));
    }

    /** Multiplies the delays to and from a cluster. */
    public void scaleDelay(ClusterName cluster, double factor) {
        if (!(factor >= 0)) {
            throw new IllegalArgumentException("the delay factor must not be negative: " + factor);
        }
        updateFaults(cluster, "slow-" + factor, faults -> faults.withDelayFactor(factor));
    }

    /** Ends a cluster's partition and resets its delay factor. Stalled bytes are then delivered. */
    public void heal(ClusterName cluster) {
        updateFaults(
                cluster,
                "restored",
                faults -> faults.withPartition(Optional.empty()).withDelayFactor(1));
    }

    /** Stalls or releases a cluster's traffic, to simulate paused processes. */
    public void setFrozen(ClusterName cluster, boolean frozen) {
        updateFaults(cluster, frozen ? "frozen" : "thawed", faults -> faults.withFrozen(frozen));
    }

    /** Refuses or accepts a cluster's connections, to simulate killed processes. */
    public void setDown(ClusterName cluster, boolean down) {
        updateFaults(cluster, down ? "down" : "up", faults -> faults.withDown(down));
    }

    @Override
    public void close() {
        proxies.forEach(ListenerProxy::close);
        proxies.clear();
    }

    /** Returns the cluster whose range contains the address, or {@link #CONTROL}. */
    ClusterName clusterOf(InetAddress address) {
        String text = address.getHostAddress();
        String prefix = text.substring(0, Math.max(0, text.lastIndexOf('.')));
        return sites.entrySet().stream()
                .filter(cluster -> cluster.getValue().prefix().equals(prefix))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(CONTROL);
    }

    /** Returns half the round-trip time, scaled by both clusters' delay factors. */
    Duration oneWayDelay(ClusterName a, ClusterName b) {
        double delayFactor =
                requireSite(a).faults().delayFactor() * requireSite(b).faults().delayFactor();
        return Duration.ofNanos((long) (roundTripMillis(a, b) / 2 * delayFactor * 1e6));
    }

    LinkFaults.Flow flow(ClusterName a, ClusterName b) {
        return LinkFaults.between(requireSite(a).faults(), requireSite(b).faults(), a.equals(b));
    }

    boolean refuses(ClusterName cluster) {
        return requireSite(cluster).faults().refuses();
    }

    /**
     * Blocks while traffic between two clusters is stalled. Returns false if the connection must be
     * reset.
     */
    boolean awaitOpen(ClusterName a, ClusterName b) throws InterruptedException {
        LinkFaults.Flow flow = flow(a, b);
        if (flow == LinkFaults.Flow.STALLED) {
            synchronized (this) {
                for (flow = flow(a, b); flow == LinkFaults.Flow.STALLED; flow = flow(a, b)) {
                    wait();
                }
            }
        }
        return flow == LinkFaults.Flow.OPEN;
    }

    private void updateFaults(
            ClusterName cluster, String description, UnaryOperator<LinkFaults> fault) {
        requireSite(cluster);
        LOG.info("event=network-fault cluster={} fault={}", cluster, description);
        synchronized (this) {
            Site site = requireSite(cluster);
            sites.put(
                    cluster, new Site(site.location(), site.prefix(), fault.apply(site.faults())));
            notifyAll();
        }
        proxies.forEach(ListenerProxy::applyFaults);
    }

    private Site requireSite(ClusterName cluster) {
        Site site = sites.get(cluster);
        if (site == null) {
            throw new IllegalArgumentException(
                    "cluster "
                            + cluster
                            + " is not in this network; known clusters: "
                            + sites.keySet());
        }
        return site;
    }
}
