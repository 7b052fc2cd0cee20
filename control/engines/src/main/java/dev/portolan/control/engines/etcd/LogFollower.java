package dev.portolan.control.engines.etcd;

import com.google.common.util.concurrent.Uninterruptibles;

import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.model.control.Term;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The thread that applies etcd's log to this node, and owns the connection. It applies a watched
 * entry only if etcd shows that the entry directly follows this node's last one. After any doubt or
 * failure, it synchronizes on a new connection; until then, the node serves its local state.
 */
final class LogFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogFollower.class);
    private static final Duration IDLE_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final EtcdEndpoints endpoints;
    private final EtcdKeys keys;
    private final LogSynchronizer synchronizer;
    private final EtcdSession session;
    private final Runnable onNewTerm;
    private final FatalHandler fatalHandler;
    private final Thread thread =
            Thread.ofPlatform().name("etcd-follower").daemon().unstarted(this::run);
    private final WarningThrottle warnings = new WarningThrottle();
    private volatile boolean closed;

    LogFollower(
            EtcdEndpoints endpoints,
            EtcdKeys keys,
            LogSynchronizer synchronizer,
            EtcdSession session,
            Runnable onNewTerm,
            FatalHandler fatalHandler) {
        this.endpoints = endpoints;
        this.keys = keys;
        this.synchronizer = synchronizer;
        this.session = session;
        this.onNewTerm = onNewTerm;
        this.fatalHandler = fatalHandler;
    }

    void start() {
        thread.start();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        Uninterruptibles.joinUninterruptibly(thread, Duration.ofSeconds(10));
        session.connection().close();
    }

    private void run() {
        try {
            while (!closed) {
                try (EtcdConnection etcd = session.connection()) {
                    follow(etcd);
                } catch (EtcdException e) {
                    reportOutage(e);
                }
                reconnect();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            if (!closed) {
                fatalHandler.stop("cannot follow the log in etcd: " + e.getMessage(), e);
            }
        }
    }

    private void follow(EtcdConnection etcd) throws InterruptedException {
        StoredLog log = new StoredLog(etcd, keys);
        boolean isOverdue = false;
        while (!closed) {
            List<EtcdConnection.Change> changes = etcd.nextChanges(IDLE_CHECK_INTERVAL);
            if (!changes.isEmpty()) {
                apply(log, changes);
                isOverdue = false;
            } else if (isOverdue) {
                throw EtcdException.unavailable("the watch on etcd has missed an entry");
            } else {
                isOverdue = !log.head().entry().equals(synchronizer.position().entry());
            }
        }
    }

    /** Each append arrives as two changes: the entry, then the head with its previous value. */
    private void apply(StoredLog log, List<EtcdConnection.Change> changes) {
        for (int i = 0; i < changes.size(); i += 2) {
            if (i + 1 == changes.size()
                    || !isNextEntry(changes.get(i).current(), changes.get(i + 1))) {
                throw EtcdException.unavailable(
                        "the watch on etcd does not continue this node's log");
            }
            synchronizer.apply(log.decode(changes.get(i).current()));
            publish(log.etcd());
        }
    }

    private boolean isNextEntry(EtcdValue entry, EtcdConnection.Change head) {
        return head.current().key().equals(keys.head())
                && entry.key().equals(keys.log() + head.current().text())
                && head.previous()
                        .map(EtcdValue::text)
                        .equals(Optional.of(synchronizer.position().entry().value()));
    }

    private void reconnect() throws InterruptedException {
        while (!closed) {
            try {
                EtcdConnection etcd =
                        endpoints.connect(connection -> {
                            synchronizer.synchronize(connection);
                            return connection;
                        });
                publish(etcd);
                LOG.info(
                        "event=etcd-connected endpoint={} index={}",
                        etcd.endpoint(),
                        session.position().index());
                return;
            } catch (EtcdException e) {
                reportOutage(e);
                Thread.sleep(EtcdEndpoints.RETRY_DELAY);
            }
        }
    }

    private void publish(EtcdConnection etcd) {
        Term before = session.position().term();
        session.update(etcd, synchronizer.position());
        if (!before.equals(session.position().term())) {
            onNewTerm.run();
        }
    }

    private void reportOutage(EtcdException cause) {
        session.setOutage(cause.reason());
        if (!closed && warnings.tryAcquire()) {
            LOG.warn("event=etcd-unavailable cause=\"{}\"", cause.reason());
        }
    }
}
