package dev.portolan.control.engines.etcd;

import dev.portolan.model.control.NodeAddress;

import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The settings of one node of the etcd engine.
 *
 * @param cluster the name of the control cluster
 * @param federationId the fingerprint of the federation's CA, if the node has one
 * @param self this node's unique name, and an address that is only displayed
 * @param electionTimeout half the time for which a silent node keeps its lease
 */
public record EtcdNodeOptions(
        EtcdOptions etcd,
        String cluster,
        Optional<String> federationId,
        NodeAddress self,
        Duration electionTimeout,
        InstantSource clock) {
    /** etcd grants no shorter lease with its default election timeout. */
    private static final long MIN_LEASE_SECONDS = 2;

    /** Returns the lease's time to live, which is also the time allowed for a small read. */
    Duration leaseDuration() {
        return Duration.ofSeconds(
                Math.max(MIN_LEASE_SECONDS, Math.ceilDiv(2 * electionTimeout.toMillis(), 1000)));
    }

    /**
     * Returns the member to try first. Nodes differ in it, so that one failure stalls only some.
     */
    URI firstEndpoint() {
        return etcd.endpoints()
                .get(Math.floorMod(self.node().value().hashCode(), etcd.endpoints().size()));
    }

    EtcdKeys keys() {
        return new EtcdKeys(etcd.prefix());
    }
}
