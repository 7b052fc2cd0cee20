package dev.portolan.control.log;

import dev.portolan.control.disk.FatalHandler;
import dev.portolan.control.journal.Journal;
import dev.portolan.control.membership.SlowDisk;
import dev.portolan.control.raft.Echo;
import dev.portolan.control.raft.Entry;
import dev.portolan.control.raft.Letter;
import dev.portolan.control.raft.Member;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Message;
import dev.portolan.control.raft.Message.Excluded.Reason;
import dev.portolan.control.raft.Outbox;
import dev.portolan.control.raft.Raft;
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
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The event loop that owns {@link Raft} and the journal. Each iteration feeds the queued events to Raft, sends its messages, syncs the journal, sends the acknowledgements that had to wait for the sync, and passes committed entries to the apply thread.
 * 
 * <p>Proposals that arrive during an fsync share the next one (group commit).
 */
final class RaftLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLoop.class);

    /**
 * When the queue is full, peer messages are dropped, which Raft tolerates, and client requests are rejected.
 */
    private static final int WAITING = 16_384;

    private static final int BATCH = 1_024;

    /**
 * The size of one batch of committed entries passed to the apply thread.
 */
    private static final int HANDED = 1024 * 1024;

    private static final long CLOSING_MILLIS = 10_000;

    /**
 * The interval at which a leader checks whether its disk is too slow.
 */
    private static final long LOOK_AT_DISK = 1_000_000_000L;

    /**
 * The interval between warnings that there is no leader, and the delay before the first one.
 */
    private static final long COMPLAINING = 5_000_000_000L;

    /**
 * The loop's access to the network.
 */
    interface Surroundings {
        /**
 * Sends a message, best effort. Must not block.
 */
        void send(Letter letter);

        /**
 * Replaces the set of peers after a membership change.
 */
        void meet(Collection<NodeAddress> peers);
    }

    private final NodeName self;
    private final Raft raft;
    private final Journal journal;
    private final Applier applier;
    private final AppliedIndex applied;
    private final LeaderState leadership;
    private final Surroundings surroundings;
    private final Duration silence;
    private final LongSupplier clock;
    private final FatalHandler fatal;
    private final BlockingQueue<Input> inputs = new LinkedBlockingQueue<>(WAITING);
    private final Thread thread = new Thread(this::run, "raft");
    private volatile boolean closed;

    /**
 * The known leader. Written only by the Raft thread.
 */
    private volatile @Nullable NodeName leader;

    /**
 * Responds to heartbeats on network threads. The Raft thread clears it before sending any message that contradicts it.
 */
    private volatile @Nullable Echo echo;

    private volatile @Nullable Echoed echoed;

    /**
 * The latest heartbeat that bypassed the loop, with its time on the loop's clock.
 */
    private record Echoed(Echo echo, long at) {}

    // The fields below are confined to the Raft thread.
    private final OpenCalls calls;
    private long term;
    private long handedOn;
    private long metSince = -1;
    private boolean installing;

    /**
 * A moving average of the journal's fsync time.
 */
    private long forcing;

    private long diskLookedAtAt;
    private long complainedAt;

    /**
 * The index that this node must apply before it publishes its leadership.
 */
    private long begun;

    /**
 * Creates the loop without starting it.
 * @param clock supplies nanoseconds since the node started
 */
    RaftLoop(
            NodeName self,
            Raft raft,
            Journal journal,
            Applier applier,
            AppliedIndex applied,
            LeaderState leadership,
            Surroundings surroundings,
            Duration silence,
            LongSupplier clock,
            FatalHandler fatal) {
        this.silence = silence;
        this.self = self;
        this.raft = raft;
        this.calls = new OpenCalls(raft);
        this.journal = journal;
        this.applier = applier;
        this.applied = applied;
        this.leadership = leadership;
        this.surroundings = surroundings;
        this.clock = clock;
        this.fatal = fatal;
        this.handedOn = applied.get();
    }

    void start() {
        thread.start();
    }

    /**
 * Queues a peer's message, or drops it if the queue is full. A plain heartbeat is answered directly on the calling thread.
 */
    void receive(NodeName from, Message message) {
        Echo known = echo;
        Optional<Message> answer = known == null ? Optional.empty() : known.answer(from, message);
        if (known != null && answer.isPresent()) {
            echoed = new Echoed(known, clock.getAsLong());
            surroundings.send(new Letter(from, answer.get()));
        } else {
            offer(new Input.Received(from, message));
        }
    }

    /**
 * Queues an event without blocking. Returns false if the queue is full or the loop is closed.
 */
    boolean offer(Input input) {
        return !closed && inputs.offer(input);
    }

    /**
 * Queues an event that must not be dropped, blocking while the queue is full.
 */
    void put(Input input) {
        try {
            while (!closed && !inputs.offer(input, CLOSING_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.warn("node={} waiting={} cause=\"the disk is slow\"", self, inputs.size());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    boolean isLeading() {
        return self.equals(leader);
    }

    @Nullable NodeName leader() {
        return leader;
    }

    boolean isClosed() {
        return closed;
    }

    /**
 * Stops the thread and waits for it. Uncommitted proposals and unconfirmed reads fail.
 */
    @Override
    public void close() {
        closed = true;
        inputs.offer(new Input.Nudge());
        try {
            thread.join(CLOSING_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            List<Input> batch = new ArrayList<>(BATCH);
            // Replay the entries known to be committed without waiting for a leader.
            settle();
            while (!closed) {
                Input first =
                        inputs.poll(
                                Math.max(0, raft.wakeAt() - clock.getAsLong()),
                                TimeUnit.NANOSECONDS);
                if (first != null) {
                    batch.add(first);
                    inputs.drainTo(batch, BATCH - 1);
                }
                long now = clock.getAsLong();
                Echoed answered = echoed;
                if (answered != null) {
                    raft.echoed(answered.echo().leader(), answered.echo().term(), answered.at());
                }
                batch.forEach(input -> take(input, now));
                batch.clear();
                calls.append();
                settle();
            }
            calls.lose();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            if (!closed) {
                fatal.stop("the Raft loop failed", e);
            }
        }
    }

    private void take(Input input, long now) {
        switch (input) {
            case Input.Received received -> raft.receive(received.from(), received.message(), now);
            case Input.Arriving arriving -> raft.arriving(arriving.from(), now);
            case Input.Propose proposal -> calls.propose(proposal);
            case Input.Read read -> calls.read(read.index(), now);
            case Input.Change change -> change(change, now);
            case Input.HandOver order -> order.begun().complete(raft.handOver(order.to(), now));
            case Input.Ask question -> question.status().complete(raft.status(now));
            case Input.Installed installed -> {
                installing = false;
                raft.installed(now);
                handedOn = raft.committed();
            }
            case Input.Taken taken -> {
                journal.use(taken.snapshot());
                raft.forget(taken.snapshot().last().index());
                applier.written();
            }
            case Input.Nudge nudge -> {}
        }
    }

    private void change(Input.Change change, long now) {
        try {
            Members next = change.next().apply(raft.status(now));
            calls.await(raft.change(next, now), change.index());
        } catch (RuntimeException e) {
            change.index().completeExceptionally(e);
        }
    }

    /**
 * Advances Raft, sends and syncs until the journal has no unsynced entries, then publishes the results.
 */
    private void settle() {
        boolean unsettled = true;
        while (unsettled) {
            Outbox outbox = raft.turn(clock.getAsLong());
            Echo before = echo;
            if (before != null && !before.agreesWith(raft.echo())) {
                echo = null;
            }
            outbox.now().forEach(surroundings::send);
            unsettled = force();
            echo = raft.echo().orElse(null);
            outbox.onceForced().forEach(surroundings::send);
        }
        raft.excluded().ifPresent(this::leave);
        follow();
        calls.answer(term, self.equals(leader));
        handOn();
        journal.committed(raft.committed());
    }

    private boolean force() {
        long begin = clock.getAsLong();
        if (!journal.force()) {
            return false;
        }
        long now = clock.getAsLong();
        forcing += (now - begin - forcing) / 8;
        raft.forced();
        if (now >= diskLookedAtAt + LOOK_AT_DISK) {
            diskLookedAtAt = now;
            SlowDisk.successor(raft.status(now), Duration.ofNanos(forcing), silence)
                    .ifPresent(better -> {
                        LOG.warn(
                                "node={} leader={} cause=\"transferring leadership: fsync takes {} ms on this node\"",
                                self,
                                better,
                                TimeUnit.NANOSECONDS.toMillis(forcing));
                        raft.handOver(better, now);
                    });
        }
        return true;
    }

    /**
 * Publishes changes of term, leader and membership.
 */
    private void follow() {
        if (raft.term() != term || !raft.isLeading()) {
            leadership.set(Optional.empty());
            begun = 0;
        }
        if (raft.term() != term || !raft.leader().equals(Optional.ofNullable(leader))) {
            term = raft.term();
            leader = raft.leader().orElse(null);
            LOG.info("node={} term={} leader={}", self, term, leader == null ? "none" : leader);
        }
        complain();
        if (raft.isLeading()) {
            begun = begun == 0 ? raft.committed() : begun;
            if (applied.get() >= begun) {
                leadership.set(Optional.of(new Term(term)));
            }
        }
        if (raft.membersSince() != metSince) {
            metSince = raft.membersSince();
            Members members = raft.members();
            LOG.info("node={} members={} since={}", self, members, metSince);
            if (!members.all().isEmpty()) {
                surroundings.meet(members.all().stream().map(Member::peer).toList());
            }
        }
    }

    /**
 * Logs, rate-limited, which voters did not respond to the last campaign.
 */
    private void complain() {
        long now = clock.getAsLong();
        if (raft.silent().isEmpty() || now < complainedAt + COMPLAINING) {
            return;
        }
        complainedAt = now;
        LOG.warn(
                "node={} leader=none silent={} cause=\"{}\"",
                self,
                raft.silent(),
                raft.membersSince() == 0
                        ? "all initial nodes must be reachable to bootstrap the cluster"
                        : "a leader needs a majority of " + raft.members());
    }

    private void handOn() {
        if (installing) {
            return;
        }
        raft.toInstall()
                .ifPresent(snapshot -> {
                    installing = true;
                    applier.restore(snapshot, () -> put(new Input.Installed()));
                });
        while (!installing && handedOn < raft.committed() && applier.hasRoom()) {
            List<Entry> entries = journal.read(handedOn + 1, HANDED);
            long beyond = entries.getLast().index() - raft.committed();
            List<Entry> committed =
                    beyond <= 0 ? entries : entries.subList(0, entries.size() - (int) beyond);
            applier.apply(committed);
            handedOn = committed.getLast().index();
        }
    }

    private void leave(Reason reason) {
        closed = true;
        fatal.stop(
                switch (reason) {
                    case REMOVED -> "this node was removed from the control cluster";
                    case ANOTHER_DISK ->
                            "the control cluster knows node " + self + " by another disk ID, so the entries it acknowledged are lost. Remove it from the cluster, empty its data directory, add it again and start it with --join";
                },
                new IllegalStateException("excluded: " + reason));
    }
}
