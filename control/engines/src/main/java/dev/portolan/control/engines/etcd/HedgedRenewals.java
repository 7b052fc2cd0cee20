package dev.portolan.control.engines.etcd;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URI;
import java.time.Duration;

/**
 * The thread that keeps a node's lease alive while its own connection gets no answer. A silent
 * member is noticed only by a timeout, which is as long as the lease. So once a renewal is overdue,
 * this sends it to every member, on new connections.
 *
 * <p>It repeats that without waiting for answers, because members forward a renewal to etcd's
 * leader, which may be the silent one.
 */
final class HedgedRenewals implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HedgedRenewals.class);
    private static final int ATTEMPTS_PER_LEASE = 5;

    /** A node that cannot follow the log for this many leases must let another one lead. */
    private static final int MAX_LEASES = 5;

    private final EtcdNodeOptions options;
    private final EtcdLease lease;
    private final EtcdEndpoints endpoints;
    private final Thread thread =
            Thread.ofPlatform().name("etcd-hedged-renewals").daemon().unstarted(this::run);

    /**
     * @param endpoints the node's dialer, which is pointed to a member that has answered
     */
    HedgedRenewals(EtcdNodeOptions options, EtcdLease lease, EtcdEndpoints endpoints) {
        this.options = options;
        this.lease = lease;
        this.endpoints = endpoints;
    }

    void start() {
        thread.start();
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private void run() {
        Duration interval = options.leaseDuration().dividedBy(ATTEMPTS_PER_LEASE);
        Duration limit = options.leaseDuration().multipliedBy(MAX_LEASES);
        try {
            while (true) {
                Thread.sleep(interval);
                Duration delay = lease.sinceRenewal();
                if (lease.isGranted()
                        && delay.compareTo(interval) > 0
                        && delay.compareTo(limit) < 0) {
                    for (URI endpoint : options.etcd().endpoints()) {
                        Thread.startVirtualThread(() -> renewAt(endpoint));
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void renewAt(URI endpoint) {
        try (var etcd = new EtcdConnection(options.etcd(), endpoint, options.leaseDuration())) {
            if (lease.extend(etcd)) {
                endpoints.prefer(endpoint);
            }
        } catch (EtcdException e) {
            // The follower reports the outage.
            LOG.debug("event=etcd_hedged_renewal_failed cause=\"{}\"", e.reason());
        }
    }
}
