package dev.portolan.control.engines.etcd;

import com.google.common.collect.Maps;

import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The nodes that hold a lease in etcd. They have no votes, so there is nothing to add or remove: a
 * node belongs to the cluster while it runs.
 */
final class EtcdControlCluster implements ControlCluster {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int TRANSFER_TIMEOUT_LEASES = 3;

    private final EtcdNodeOptions options;
    private final EtcdSession session;
    private final Supplier<LeasedKeys> lastSeen;

    EtcdControlCluster(
            EtcdNodeOptions options, EtcdSession session, Supplier<LeasedKeys> lastSeen) {
        this.options = options;
        this.session = session;
        this.lastSeen = lastSeen;
    }

    @Override
    public String engine() {
        return "etcd";
    }

    /** Reports etcd's keys as the leader's view, because the leader reads the same. */
    @Override
    public View nodes() {
        try {
            LeasedKeys current = read();
            return view(current, current.leaderName());
        } catch (EtcdException unreachable) {
            return view(lastSeen.get(), Optional.empty());
        }
    }

    /**
     * Returns the names of the running nodes, and of those that went silent in the last minutes.
     */
    @Override
    public List<String> knownNodeNames() {
        try {
            LeasedKeys current = read();
            return Stream.of(
                            current.nodes().keySet(),
                            current.known().keySet(),
                            Set.of(options.self().node()))
                    .flatMap(Set::stream)
                    .map(NodeName::value)
                    .distinct()
                    .toList();
        } catch (EtcdException e) {
            throw new StoreException(StoreException.Reason.UNAVAILABLE, e.reason(), e);
        }
    }

    @Override
    public Outcome add(NodeAddress node) {
        return new Refused(
                Refused.Reason.UNSAFE,
                "on the etcd engine, a node joins by itself: start it with the same control.etcd"
                        + " and api.pki");
    }

    @Override
    public Outcome remove(NodeName node, boolean force) {
        return new Refused(
                Refused.Reason.UNSAFE,
                "on the etcd engine, a node leaves by itself: stop it, and it is gone when its"
                        + " lease expires");
    }

    /** Moves the leader key to the target's lease. The target notices, and begins a term. */
    @Override
    public Outcome transferLeadership(Optional<NodeName> target) {
        try {
            LeasedKeys current = read();
            if (target.isPresent() && target.equals(current.leaderName())) {
                return new Done(target.get());
            }
            // The node that registered last is least likely to be the next of a rolling restart.
            Optional<EtcdValue> successor =
                    current.nodes().entrySet().stream()
                            .filter(node -> target.map(node.getKey()::equals).orElse(true))
                            .filter(node ->
                                    !current.leaderName().equals(Optional.of(node.getKey())))
                            .map(Map.Entry::getValue)
                            .max(Comparator.comparingLong(EtcdValue::modRevision));
            if (successor.isEmpty()) {
                return target.isPresent()
                        ? new Refused(
                                Refused.Reason.UNKNOWN,
                                "no node named " + target.get() + " is running; see portolan nodes")
                        : new Refused(Refused.Reason.UNSAFE, "no other node is running");
            }
            return transfer(current, successor.get());
        } catch (EtcdException e) {
            throw new StoreException(Reason.AMBIGUOUS, e.reason(), e);
        }
    }

    private Outcome transfer(LeasedKeys current, EtcdValue successor) {
        NodeName name = LeasedKeys.addressIn(successor).node();
        String leaderKey = options.keys().leader();
        Optional<EtcdConnection.Result> handedOver =
                session.connection()
                        .commit(
                                new EtcdTransaction()
                                        .ifUnchanged(leaderKey, current.leaderModRevision())
                                        .ifUnchanged(successor.key(), successor.modRevision())
                                        .put(leaderKey, name.value(), successor.lease()));
        if (handedOver.isEmpty()) {
            return new Refused(
                    Refused.Reason.BUSY, "the leader or the target has just changed: try again");
        }
        long deadlineNanos =
                System.nanoTime() + TRANSFER_TIMEOUT_LEASES * options.leaseDuration().toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            LeasedKeys later = read();
            if (later.leaderModRevision() > handedOver.get().revision()
                    && later.leaderName().isPresent()) {
                return new Done(later.leaderName().get());
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        throw new StoreException(Reason.AMBIGUOUS, "node " + name + " has not taken over in time");
    }

    private LeasedKeys read() {
        return LeasedKeys.read(session.connection(), options.keys());
    }

    private View view(LeasedKeys leased, Optional<NodeName> leader) {
        Map<NodeName, NodeAddress> addresses =
                new TreeMap<>(Maps.transformValues(leased.nodes(), LeasedKeys::addressIn));
        addresses.putIfAbsent(options.self().node(), options.self());
        List<Node> nodes = new ArrayList<>();
        for (NodeAddress address : addresses.values()) {
            Role role = leader.equals(Optional.of(address.node())) ? Role.LEADER : Role.VOTER;
            nodes.add(new Node(address, role, Optional.empty()));
        }
        return new View(leader.orElse(options.self().node()), List.copyOf(nodes));
    }
}
