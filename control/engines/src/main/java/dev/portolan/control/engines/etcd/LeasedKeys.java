package dev.portolan.control.engines.etcd;

import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys that expire with the nodes' leases, at one time.
 *
 * @param leader holds the name of the node that leads, or is asked to
 * @param nodes the key of each running node, which holds its address
 * @param known the {@link KnownNodeKey} of each node that runs, or has lately gone silent
 */
record LeasedKeys(
        Optional<EtcdValue> leader,
        SortedMap<NodeName, EtcdValue> nodes,
        SortedMap<NodeName, EtcdValue> known) {
    static final LeasedKeys NONE =
            new LeasedKeys(Optional.empty(), new TreeMap<>(), new TreeMap<>());

    static LeasedKeys read(EtcdConnection etcd, EtcdKeys keys) {
        Optional<EtcdValue> leader = Optional.empty();
        SortedMap<NodeName, EtcdValue> nodes = new TreeMap<>();
        SortedMap<NodeName, EtcdValue> known = new TreeMap<>();
        for (EtcdValue value : etcd.listSmall(keys.leased())) {
            if (value.key().equals(keys.leader())) {
                leader = Optional.of(value);
            } else if (value.key().startsWith(keys.known())) {
                known.put(addressIn(value).node(), value);
            } else {
                nodes.put(addressIn(value).node(), value);
            }
        }
        return new LeasedKeys(leader, nodes, known);
    }

    static String format(NodeAddress address) {
        return address.node() + "=" + address.hostAndPort();
    }

    static NodeAddress addressIn(EtcdValue node) {
        try {
            return NodeAddress.parse(node.text());
        } catch (IllegalArgumentException e) {
            throw EtcdException.damaged(node.key(), "is not the address of a node");
        }
    }

    /** Returns the node whose lease holds the leader key. */
    Optional<NodeName> leaderName() {
        return leader.flatMap(key ->
                nodes.entrySet().stream()
                        .filter(node -> node.getValue().lease() == key.lease())
                        .map(Map.Entry::getKey)
                        .findFirst());
    }

    long leaderModRevision() {
        return leader.map(EtcdValue::modRevision).orElse(0L);
    }
}
