package dev.portolan.control.engines.embedded;

import dev.portolan.control.engines.leader.AppliedIndex;
import dev.portolan.control.raft.HeartbeatResponder;
import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.OutboundMessage;
import dev.portolan.control.raft.Raft;
import dev.portolan.control.raft.RaftMember;
import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftMessage;
import dev.portolan.control.raft.RaftMessage.Excluded.Reason;
import dev.portolan.control.raft.ReadyMessages;
import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.raft.journal.Journal;
import dev.portolan.control.store.log.LeadershipNotifier;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The event loop that owns {@link Raft} and the journal. Each iteration feeds the queued events to
 * Raft, sends its messages, syncs the journal, sends the acknowledgements that had to wait for the
 * sync, and passes committed entries to the apply thread.
 *
 * <p>Proposals that arrive during an fsync share the next one (group commit).
 */
final class RaftLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLoop.class);

    private static final int MAX_BATCH_EVENTS = 1_024;

    /** The size of one batch of committed entries passed to the apply thread. */
    private static final int APPLY_BATCH_BYTES = 1024 * 1024;

    private static final long WAIT_TIMEOUT_MILLIS = 10_000;

    /**
     * The interval between warnings that there is no leader, and the delay before the first one.
     */
    private static final long WARNING_INTERVAL_NANOS = 5_000_000_000L;

    /** The loop's access to the network. */
    interface Transport {
        /** Sends a message, best effort. Must not block. */
        void send(OutboundMessage outbound);

        /** Replaces the set of peers after a membership change. */
        void updatePeers(Collection<NodeAddress> peers);
    }

    private final NodeName self;
    private final Raft raft;
    private final Journal journal;
    private final ApplyLoop applyLoop;
    private final AppliedIndex applied;
    private final LeadershipNotifier leadership;
    private final Transport transport;
    private final SlowDiskMonitor diskMonitor;
    private final LongSupplier clock;
    private final FatalHandler fatalHandler;

    /** When it is full, peer messages are dropped, which Raft tolerates, and clients retry. */
    private final RaftEventQueue events = new RaftEventQueue();

    private final Thread thread = new Thread(this::run, "raft");
    private volatile boolean closed;

    /** The known leader. Written only by the Raft thread. */
    private volatile @Nullable NodeName leader;

    /**
     * Responds to heartbeats on network threads, so that the leader's ReadIndex rounds do not wait
     * for this loop. The Raft thread clears it before sending any message that contradicts it, such
     * as a vote in a later term.
     */
    private volatile @Nullable HeartbeatResponder responder;

    private volatile @Nullable LastHeartbeat lastHeartbeat;

    /** The latest heartbeat that bypassed the loop, with its time on the loop's clock. */
    private record LastHeartbeat(HeartbeatResponder responder, long atNanos) {}

    // The fields below are confined to the Raft thread.
    private final PendingLeaderRequests requests;
    private long term;
    private long dispatchedIndex;
    private long knownMembershipIndex = -1;
    private boolean installing;

    private long lastWarningAt;

    /** The index that this node must apply before it publishes its leadership. */
    private long leaderReadyIndex;

    /**
     * Creates the loop without starting it.
     *
     * @param clock supplies nanoseconds since the node started
     */
    RaftLoop(
            NodeName self,
            Raft raft,
            Journal journal,
            ApplyLoop applyLoop,
            AppliedIndex applied,
            LeadershipNotifier leadership,
            Transport transport,
            Duration electionTimeout,
            LongSupplier clock,
            FatalHandler fatalHandler) {
        this.diskMonitor = new SlowDiskMonitor(raft, electionTimeout);
        this.self = self;
        this.raft = raft;
        this.requests = new PendingLeaderRequests(raft);
        this.journal = journal;
        this.applyLoop = applyLoop;
        this.applied = applied;
        this.leadership = leadership;
        this.transport = transport;
        this.clock = clock;
        this.fatalHandler = fatalHandler;
        this.dispatchedIndex = applied.get();
    }

    void start() {
        thread.start();
    }

    /**
     * Queues a peer's message, or drops it if the queue is full. A plain heartbeat is answered
     * directly on the calling thread.
     */
    void receive(NodeName from, RaftMessage message) {
        HeartbeatResponder current = responder;
        Optional<RaftMessage> response =
                current == null ? Optional.empty() : current.respond(from, message);
        if (current != null && response.isPresent()) {
            lastHeartbeat = new LastHeartbeat(current, clock.getAsLong());
            transport.send(new OutboundMessage(from, response.get()));
        } else {
            offer(new RaftLoopEvent.MessageReceived(from, message));
        }
    }

    /**
     * Queues an event without blocking. Returns false if the queue is full or the loop is closed.
     */
    boolean offer(RaftLoopEvent event) {
        return !closed && events.offer(event);
    }

    /** Queues an event that must not be dropped, blocking while the queue is full. */
    void put(RaftLoopEvent event) {
        try {
            while (!closed && !events.offer(event, WAIT_TIMEOUT_MILLIS)) {
                LOG.warn("node={} waiting={} cause=\"the disk is slow\"", self, events.size());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    boolean isLeader() {
        return self.equals(leader);
    }

    @Nullable NodeName leader() {
        return leader;
    }

    boolean isClosed() {
        return closed;
    }

    /** Stops the thread and waits for it. Uncommitted proposals and unconfirmed reads fail. */
    @Override
    public void close() {
        closed = true;
        events.offer(new RaftLoopEvent.WakeUp());
        try {
            thread.join(WAIT_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            List<RaftLoopEvent> batch = new ArrayList<>(MAX_BATCH_EVENTS);
            // Replay the entries known to be committed without waiting for a leader.
            processReady();
            while (!closed) {
                events.drainTo(batch, MAX_BATCH_EVENTS, raft.nextDeadline() - clock.getAsLong());
                long now = clock.getAsLong();
                LastHeartbeat heartbeat = lastHeartbeat;
                if (heartbeat != null) {
                    raft.onHeartbeatAnswered(
                            heartbeat.responder().leader(),
                            heartbeat.responder().term(),
                            heartbeat.atNanos());
                }
                batch.forEach(event -> handle(event, now));
                batch.clear();
                requests.appendBatch();
                processReady();
            }
            requests.failAll();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            if (!closed) {
                fatalHandler.stop("the Raft loop failed", e);
            }
        }
    }

    private void handle(RaftLoopEvent event, long now) {
        switch (event) {
            case RaftLoopEvent.MessageReceived received ->
                    raft.step(received.from(), received.message(), now);
            case RaftLoopEvent.PartialMessage partial -> raft.onPartialMessage(partial.from(), now);
            case RaftLoopEvent.Propose proposal -> requests.propose(proposal);
            case RaftLoopEvent.ReadIndex read -> requests.readIndex(read.index(), now);
            case RaftLoopEvent.ChangeMembership change -> changeMembership(change, now);
            case RaftLoopEvent.TransferLeadership transfer ->
                    transfer.started().complete(raft.transferLeadership(transfer.to(), now));
            case RaftLoopEvent.GetStatus request -> request.status().complete(raft.status(now));
            case RaftLoopEvent.SnapshotInstalled installed -> {
                installing = false;
                raft.onSnapshotInstalled(now);
                dispatchedIndex = raft.commitIndex();
            }
            case RaftLoopEvent.SnapshotUnavailable unavailable -> {
                LOG.warn("event=snapshot-unavailable reason=\"{}\"", unavailable.reason());
                installing = false;
                raft.onSnapshotFailed();
            }
            case RaftLoopEvent.SnapshotSaved saved -> {
                journal.compact(saved.snapshot());
                raft.compactMemberships(saved.snapshot().lastIncluded().index());
                applyLoop.onSnapshotSaved();
            }
            case RaftLoopEvent.WakeUp wakeUp -> {}
        }
    }

    private void changeMembership(RaftLoopEvent.ChangeMembership change, long now) {
        try {
            RaftMembership next = change.update().apply(raft.status(now));
            requests.trackCommit(raft.proposeMembership(next, now), change.index());
        } catch (RuntimeException e) {
            change.index().completeExceptionally(e);
        }
    }

    /**
     * Advances Raft, sends and syncs until the journal has no unsynced entries, then publishes the
     * results.
     */
    private void processReady() {
        boolean synced = true;
        while (synced) {
            ReadyMessages ready = raft.tick(clock.getAsLong());
            HeartbeatResponder previous = responder;
            if (previous != null && !previous.hasSameLeaderAndTerm(raft.heartbeatResponder())) {
                responder = null;
            }
            ready.immediate().forEach(transport::send);
            synced = syncJournal();
            responder = raft.heartbeatResponder().orElse(null);
            ready.afterSync().forEach(transport::send);
        }
        raft.exclusionReason().ifPresent(this::stopExcluded);
        publishState();
        requests.completeReady(term, self.equals(leader));
        dispatchCommitted();
        journal.saveCommitIndex(raft.commitIndex());
    }

    private boolean syncJournal() {
        long start = clock.getAsLong();
        if (!journal.sync()) {
            return false;
        }
        long now = clock.getAsLong();
        raft.onLogSynced();
        diskMonitor.onSynced(now - start, now);
        return true;
    }

    /**
     * Publishes changes of term, leader and membership. This node announces its own leadership only
     * once it has committed and applied an entry of its term, so that its state includes all
     * earlier writes.
     */
    private void publishState() {
        if (raft.term() != term || !raft.isEstablishedLeader()) {
            leadership.set(Optional.empty());
            leaderReadyIndex = 0;
        }
        if (raft.term() != term || !raft.leader().equals(Optional.ofNullable(leader))) {
            term = raft.term();
            leader = raft.leader().orElse(null);
            LOG.info("node={} term={} leader={}", self, term, leader == null ? "none" : leader);
        }
        warnIfLeaderless();
        if (raft.isEstablishedLeader()) {
            leaderReadyIndex = leaderReadyIndex == 0 ? raft.commitIndex() : leaderReadyIndex;
            if (applied.get() >= leaderReadyIndex) {
                leadership.set(Optional.of(new Term(term)));
            }
        }
        if (raft.membershipIndex() != knownMembershipIndex) {
            knownMembershipIndex = raft.membershipIndex();
            RaftMembership membership = raft.membership();
            LOG.info("node={} members={} since={}", self, membership, knownMembershipIndex);
            if (!membership.all().isEmpty()) {
                transport.updatePeers(membership.all().stream().map(RaftMember::address).toList());
            }
        }
    }

    /** Logs, rate-limited, which voters did not respond to the last campaign. */
    private void warnIfLeaderless() {
        long now = clock.getAsLong();
        if (raft.unresponsiveVoters().isEmpty() || now < lastWarningAt + WARNING_INTERVAL_NANOS) {
            return;
        }
        lastWarningAt = now;
        LOG.warn(
                "node={} leader=none unresponsive={} cause=\"{}\"",
                self,
                raft.unresponsiveVoters(),
                raft.membershipIndex() == 0
                        ? "all initial nodes must be reachable to bootstrap the cluster"
                        : "a leader needs a majority of " + raft.membership());
    }

    private void dispatchCommitted() {
        if (installing) {
            return;
        }
        raft.pendingSnapshot()
                .ifPresent(snapshot -> {
                    installing = true;
                    applyLoop.restore(snapshot, this::put);
                });
        while (!installing && dispatchedIndex < raft.commitIndex() && applyLoop.hasCapacity()) {
            List<LogEntry> entries = journal.read(dispatchedIndex + 1, APPLY_BATCH_BYTES);
            long uncommittedCount = entries.getLast().index() - raft.commitIndex();
            List<LogEntry> committed =
                    uncommittedCount <= 0
                            ? entries
                            : entries.subList(0, entries.size() - (int) uncommittedCount);
            applyLoop.apply(committed);
            dispatchedIndex = committed.getLast().index();
        }
    }

    private void stopExcluded(Reason reason) {
        closed = true;
        fatalHandler.stop(
                switch (reason) {
                    case REMOVED -> "this node was removed from the control cluster";
                    case DISK_MISMATCH ->
                            "the control cluster knows node "
                                    + self
                                    + " by another disk ID, so the entries it acknowledged are"
                                    + " lost. Remove it from the cluster, empty its data directory,"
                                    + " add it again and start it with --join";
                },
                new IllegalStateException("excluded: " + reason));
    }
}
