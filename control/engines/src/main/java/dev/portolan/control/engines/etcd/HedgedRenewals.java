package dev.portolan.control.engines.etcd;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The thread that keeps a node's lease alive while its own connection gets no answer. A silent
 * member is noticed only by a timeout, which is as long as the lease. So once a renewal is overdue,
 * this sends it to every member, on connections of its own.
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
     * Kept while renewals are late, to spare an overloaded node the handshakes. Owned by the
     * thread.
     */
    private final Map<URI, EtcdConnection> connections = new HashMap<>();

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
            for (int idleIntervals = 0; ; ) {
                Thread.sleep(interval);
                Duration delay = lease.sinceRenewal();
                if (lease.isGranted()
                        && delay.compareTo(interval) > 0
                        && delay.compareTo(limit) < 0) {
                    idleIntervals = 0;
                    options.etcd().endpoints().forEach(this::renewAt);
                } else if (++idleIntervals == ATTEMPTS_PER_LEASE) {
                    disconnect();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            disconnect();
        }
    }

    private void renewAt(URI endpoint) {
        try {
            EtcdConnection etcd = connectionTo(endpoint);
            Thread.startVirtualThread(() -> renewOn(etcd));
        } catch (EtcdException e) {
            report(e);
        }
    }

    private EtcdConnection connectionTo(URI endpoint) {
        EtcdConnection last = connections.get(endpoint);
        if (last != null && !last.isOpen()) {
            connections.remove(endpoint);
            last.close();
        }
        return connections.computeIfAbsent(
                endpoint,
                _ -> new EtcdConnection(options.etcd(), endpoint, options.leaseDuration()));
    }

    private void renewOn(EtcdConnection etcd) {
        try {
            if (lease.extend(etcd)) {
                endpoints.prefer(etcd.endpoint());
            }
        } catch (EtcdException e) {
            report(e);
        }
    }

    private void disconnect() {
        connections.values().forEach(EtcdConnection::close);
        connections.clear();
    }

    /** Logs at debug level, because the follower reports the outage. */
    private static void report(EtcdException failure) {
        LOG.debug("event=etcd-hedged-renewal-failed cause=\"{}\"", failure.reason());
    }
}
