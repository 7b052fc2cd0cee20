package dev.portolan.control.engines.etcd;

import com.google.common.util.concurrent.Uninterruptibles;

import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.store.log.LeadershipNotifier;
import dev.portolan.model.control.Leadership;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The thread that keeps this node's lease, registers its name, and competes for leadership.
 *
 * <p>The transaction that takes the leader key also appends an {@link EtcdEntry.Election}, which
 * raises the term for all later commands. The state machine therefore refuses a deposed leader's
 * plans, however long that leader was paused. The lease only decides when to elect.
 */
final class LeaseElection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseElection.class);
    private static final int RENEWALS_PER_LEASE = 10;

    /**
     * The number of renewals after which the holder of this node's name cannot be a dead process.
     */
    private static final int MAX_RENEWALS_WITHOUT_NAME = 5 * RENEWALS_PER_LEASE;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final EtcdNodeOptions options;
    private final EtcdKeys keys;
    private final EtcdSession session;
    private final FatalHandler fatalHandler;
    private final EtcdLease lease;
    private final HedgedRenewals hedgedRenewals;
    private final KnownNodeKey knownKey;
    private final LeadershipNotifier leadership = new LeadershipNotifier();
    private final CompletableFuture<Boolean> registered = new CompletableFuture<>();
    private final Thread thread =
            Thread.ofPlatform().name("etcd-lease").daemon().unstarted(this::run);
    private volatile LeasedKeys lastSeen = LeasedKeys.NONE;
    private volatile boolean closed;
    // guarded by this
    private Optional<EntryId> wonElection = Optional.empty();
    // owned by the thread
    private final WarningThrottle warnings = new WarningThrottle();

    private int renewalsWithoutName;

    LeaseElection(
            EtcdNodeOptions options,
            EtcdSession session,
            EtcdEndpoints endpoints,
            FatalHandler fatalHandler) {
        this.options = options;
        this.keys = options.keys();
        this.session = session;
        this.fatalHandler = fatalHandler;
        this.lease = new EtcdLease(options.leaseDuration());
        this.hedgedRenewals = new HedgedRenewals(options, lease, endpoints);
        this.knownKey = new KnownNodeKey(options);
    }

    /**
     * Starts the thread, and waits until this node has its name. After a restart, that takes until
     * the previous process's lease expires. If etcd fails or is full, the node starts without it.
     *
     * @throws IllegalStateException if a running node has the same name
     */
    void start() {
        thread.start();
        hedgedRenewals.start();
        if (!registered.join()) {
            throw duplicateName();
        }
    }

    Leadership leadership() {
        return leadership;
    }

    LeasedKeys lastSeen() {
        return lastSeen;
    }

    /** Ends this node's leadership if the log has begun another term. */
    synchronized void checkTerm() {
        setWonElection(wonElection);
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        leadership.close();
        hedgedRenewals.close();
        thread.interrupt();
        Uninterruptibles.joinUninterruptibly(thread, CLOSE_TIMEOUT);
        knownKey.delete(session.connection());
    }

    private synchronized void setWonElection(Optional<EntryId> election) {
        EtcdPosition position = session.position();
        wonElection = election.filter(_ -> position.election().equals(election));
        leadership.set(wonElection.map(_ -> position.term()));
    }

    private void run() {
        Duration interval = options.leaseDuration().dividedBy(RENEWALS_PER_LEASE);
        try {
            while (!closed && renewalsWithoutName < MAX_RENEWALS_WITHOUT_NAME) {
                tryStep();
                if (lease.mayHaveExpired()) {
                    setWonElection(Optional.empty());
                }
                Thread.sleep(interval);
            }
            if (!closed && !registered.complete(false)) {
                throw duplicateName();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            fatalHandler.stop(String.valueOf(e.getMessage()), e);
        } finally {
            registered.complete(true);
        }
    }

    private void tryStep() {
        EtcdConnection etcd = session.connection();
        try {
            step(etcd);
        } catch (EtcdException e) {
            renewalsWithoutName = 0;
            registered.complete(true);
            // The follower reports a lost connection.
            if (!closed && etcd.isOpen() && warnings.tryAcquire()) {
                LOG.warn("event=etcd-lease-failed cause=\"{}\"", e.reason());
            }
        }
    }

    private void step(EtcdConnection etcd) {
        if (!lease.renew(etcd)) {
            LOG.warn("event=etcd-lease-expired node={}", options.self().node());
            setWonElection(Optional.empty());
        }
        LeasedKeys current = LeasedKeys.read(etcd, keys);
        lastSeen = current;
        boolean holdsLeaderKey =
                current.leader().filter(key -> key.lease() == lease.id()).isPresent();
        if (!holdsLeaderKey) {
            setWonElection(Optional.empty());
        }
        if (!register(etcd, current)) {
            renewalsWithoutName++;
            return;
        }
        renewalsWithoutName = 0;
        knownKey.maintain(etcd, current);
        registered.complete(true);
        if (current.leader().isEmpty() || (holdsLeaderKey && leadership.leaderTerm().isEmpty())) {
            campaign(etcd, current);
        }
    }

    /** Returns false if another lease holds this node's name. */
    private boolean register(EtcdConnection etcd, LeasedKeys current) {
        EtcdValue holder = current.nodes().get(options.self().node());
        String key = keys.node(options.self().node());
        return holder != null
                ? holder.lease() == lease.id()
                : etcd.commit(
                                new EtcdTransaction()
                                        .ifPresent(keys.identity())
                                        .ifAbsent(key)
                                        .put(key, LeasedKeys.format(options.self()), lease.id()))
                        .isPresent();
    }

    private void campaign(EtcdConnection etcd, LeasedKeys current) {
        EtcdPosition position = session.position();
        var entry =
                new EtcdEntry(
                        EntryId.random(position.writableSegment()),
                        options.clock().instant(),
                        new EtcdEntry.Election());
        EtcdTransaction takeKey =
                new EtcdTransaction()
                        .ifUnchanged(keys.leader(), current.leaderModRevision())
                        .put(keys.leader(), options.self().node().value(), lease.id());
        Optional<StoredLog.Head> head = new StoredLog(etcd, keys).append(position, entry, takeKey);
        if (head.isPresent()) {
            session.awaitApplied(etcd, head.get().index(), options.leaseDuration());
            setWonElection(Optional.of(entry.id()));
        }
    }

    private IllegalStateException duplicateName() {
        return new IllegalStateException(
                "another running node under the etcd prefix %s is named %s: give each node its own name"
                        .formatted(keys.prefix(), options.self().node()));
    }
}
