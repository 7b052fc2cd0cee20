package dev.portolan.control.engines.etcd;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * A node's second registration, on a lease of minutes. It makes upgrades and key rotations wait for
 * a node whose short lease has lapsed, and which may return. Used by one thread at a time.
 */
final class KnownNodeKey {
    private static final Logger LOG = LoggerFactory.getLogger(KnownNodeKey.class);
    private static final Duration TIME_TO_LIVE = Duration.ofMinutes(5);
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(10);

    private final EtcdNodeOptions options;
    private final EtcdLease lease = new EtcdLease(TIME_TO_LIVE);

    KnownNodeKey(EtcdNodeOptions options) {
        this.options = options;
    }

    /** Renews or writes the key. The node must hold its name: this replaces a predecessor's key. */
    void maintain(EtcdConnection etcd, LeasedKeys current) {
        EtcdValue stored = current.known().get(options.self().node());
        boolean isOwn = stored != null && stored.lease() == lease.id();
        if (!isOwn || lease.sinceRenewal().compareTo(RENEWAL_INTERVAL) > 0) {
            var _ = lease.renew(etcd);
        }
        if (!isOwn) {
            EtcdKeys keys = options.keys();
            String key = keys.known(options.self().node());
            var guarded = new EtcdTransaction().ifPresent(keys.identity());
            var _ = etcd.commit(guarded.put(key, LeasedKeys.format(options.self()), lease.id()));
        }
    }

    /** Deletes the key, unless a successor has replaced it. If etcd fails, the key expires. */
    void delete(EtcdConnection etcd) {
        try {
            if (lease.isGranted()) {
                etcd.revokeLease(lease.id());
            }
        } catch (EtcdException e) {
            LOG.warn(
                    "event=etcd-leave-failed cause=\"{}\" effect=\"upgrades and key rotations wait"
                            + " for this node for {} minutes\"",
                    e.reason(),
                    TIME_TO_LIVE.toMinutes());
        }
    }
}
