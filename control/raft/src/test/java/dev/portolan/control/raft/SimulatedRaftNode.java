package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;
import dev.portolan.model.simulation.VirtualTime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A simulated node that drives {@link Raft} as the production loop does, but in virtual time. It
 * can pause, crash and lose its disk.
 */
final class SimulatedRaftNode {
    /** More consecutive immediate wakeups without work than this count as a busy loop. */
    private static final int MAX_IDLE_WAKEUPS = 100;

    private final NodeName id;
    private final SimulatedRaftCluster cluster;
    private final VirtualTime time;
    private final Deque<Consumer<Raft>> inputs = new ArrayDeque<>();
    private RaftMembership initialMembership;
    private RaftMembership membership;
    private SimulatedDisk disk;
    private boolean hasLostDisk;
    private Optional<Raft> raft = Optional.empty();
    private Optional<HeartbeatResponder> responder = Optional.empty();
    private long lastHeartbeatAt;
    private HashStateMachine stateMachine = new HashStateMachine();
    private SimulatedRequests requests;
    private long startedAt;
    private long pausedUntil;

    /** Incremented on each start and crash, which cancels all actions scheduled earlier. */
    private int incarnation;

    private int timerGeneration;
    private int idleWakeups;
    private boolean isStepScheduled;
    private boolean isSyncing;
    private boolean isInstalling;
    private boolean wasExcluded;
    private long lastLeaderTerm;
    private long reportedCommitIndex;

    /**
     * Creates a stopped node with an empty disk.
     *
     * @param initialMembership the membership from the node's settings
     */
    SimulatedRaftNode(NodeName id, RaftMembership initialMembership, SimulatedRaftCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        this.time = cluster.time();
        this.initialMembership = initialMembership;
        this.membership = initialMembership;
        this.disk = SimulatedDisk.empty(id, cluster.newDiskId(), cluster.checker());
        this.requests = new SimulatedRequests(cluster);
    }

    NodeName id() {
        return id;
    }

    RaftMembership initialMembership() {
        return initialMembership;
    }

    long diskId() {
        return disk.id();
    }

    boolean hasLostDisk() {
        return hasLostDisk;
    }

    boolean isUp() {
        return raft.isPresent();
    }

    long term() {
        return disk.hardState().currentTerm();
    }

    long lastIndex() {
        return disk.log().last().index();
    }

    long appliedIndex() {
        return stateMachine.appliedIndex();
    }

    /** Returns the node's latest membership or, while it is down, the last one it had. */
    RaftMembership membership() {
        raft.ifPresent(running -> membership = running.status(clock()).membership());
        return membership;
    }

    /** Returns the leader known to this node, which may be itself. */
    Optional<SimulatedRaftNode> leader() {
        return raft.flatMap(running -> running.status(clock()).leader()).map(cluster::node);
    }

    boolean considersItselfLeader() {
        return leader().filter(leader -> leader == this).isPresent();
    }

    /** Returns true if this node is the leader and has committed an entry in its term. */
    boolean isEstablishedLeader() {
        return raft.filter(Raft::isEstablishedLeader).isPresent();
    }

    Optional<RaftMessage.Excluded.Reason> exclusionReason() {
        return raft.flatMap(Raft::exclusionReason);
    }

    // Lifecycle and faults

    void start() {
        incarnation++;
        startedAt = time.now();
        stateMachine = new HashStateMachine();
        disk.log().snapshot().ifPresent(stateMachine::restore);
        reportedCommitIndex = stateMachine.appliedIndex();
        raft =
                Optional.of(
                        new Raft(
                                id,
                                disk.id(),
                                cluster.timing(),
                                disk.log(),
                                disk.hardState(),
                                initialMembership,
                                cluster.random(),
                                clock()));
        wake();
    }

    void crash() {
        membership();
        incarnation++;
        raft = Optional.empty();
        responder = Optional.empty();
        lastHeartbeatAt = 0;
        disk.crash(cluster.random(), cluster.hasBug(RaftDriverBug.LOSES_HARD_STATE));
        requests = new SimulatedRequests(cluster);
        inputs.clear();
        isStepScheduled = false;
        isSyncing = false;
        isInstalling = false;
    }

    void restart() {
        if (isUp()) {
            crash();
        }
        start();
    }

    /**
     * Restarts the node under the same name, with an empty disk and the given initial membership.
     */
    void loseDisk(RaftMembership next) {
        if (isUp()) {
            crash();
        }
        initialMembership = next;
        membership = next;
        hasLostDisk = true;
        long diskId =
                cluster.hasBug(RaftDriverBug.REUSES_DISK_ID) ? disk.id() : cluster.newDiskId();
        disk = SimulatedDisk.empty(id, diskId, cluster.checker());
        start();
    }

    /** Freezes the node, like a long GC pause. */
    void pause(long nanos) {
        pausedUntil = time.now() + nanos;
    }

    // Inputs

    void receive(NodeName from, RaftMessage message) {
        Optional<RaftMessage> response =
                pausedUntil > time.now()
                        ? Optional.empty()
                        : responder.flatMap(current -> current.respond(from, message));
        if (isUp() && response.isPresent()) {
            lastHeartbeatAt = clock();
            send(List.of(new OutboundMessage(from, response.get())));
        } else {
            enqueue(running -> running.step(from, message, clock()));
        }
    }

    void onPartialMessage(NodeName from) {
        enqueue(running -> running.onPartialMessage(from, clock()));
    }

    void propose(long command) {
        enqueue(running -> requests.propose(command, running));
    }

    void read(long readId) {
        enqueue(running -> requests.read(readId, running, clock()));
    }

    void changeMembership(UnaryOperator<RaftMembership> change) {
        enqueue(running -> running.proposeMembership(change.apply(membership()), clock()));
    }

    void transferLeadership(NodeName to) {
        enqueue(running -> running.transferLeadership(to, clock()));
    }

    private void enqueue(Consumer<Raft> input) {
        if (isUp()) {
            inputs.add(input);
            wake();
        }
    }

    // Event loop

    private void wake() {
        if (!isStepScheduled) {
            isStepScheduled = true;
            schedule(0, this::step);
        }
    }

    private void step() {
        isStepScheduled = false;
        if (isSyncing) {
            return;
        }
        Raft running = raft.orElseThrow();
        responder.ifPresent(current ->
                running.onHeartbeatAnswered(current.leader(), current.term(), lastHeartbeatAt));
        boolean isIdle = inputs.isEmpty();
        while (!inputs.isEmpty()) {
            inputs.remove().accept(running);
        }
        wasExcluded = exclusionReason().isPresent();
        ReadyMessages ready = running.tick(clock());
        responder =
                responder.filter(
                        current -> current.hasSameLeaderAndTerm(running.heartbeatResponder()));
        reportProgress(running);
        send(ready.immediate());
        if (disk.log().isSynced()) {
            idleWakeups = isIdle && ready.immediate().isEmpty() ? idleWakeups + 1 : 0;
            afterSync(running, ready);
        } else {
            sync(running, ready);
        }
    }

    private void sync(Raft running, ReadyMessages ready) {
        isSyncing = true;
        if (cluster.hasBug(RaftDriverBug.RESPONDS_BEFORE_SYNC)) {
            send(ready.afterSync());
        }
        schedule(
                cluster.randomSyncNanos(),
                () -> {
                    disk.log().sync();
                    running.onLogSynced();
                    isSyncing = false;
                    afterSync(running, ready);
                    wake();
                });
    }

    private void afterSync(Raft running, ReadyMessages ready) {
        responder = running.heartbeatResponder();
        send(ready.afterSync());
        if (!isInstalling) {
            apply(running);
            running.pendingSnapshot().ifPresent(this::install);
        }
        requests.completeReads(running, term());
        sleep(running.nextDeadline() - clock());
    }

    private void sleep(long nanos) {
        if (nanos <= 0 && idleWakeups > MAX_IDLE_WAKEUPS) {
            throw new IllegalStateException(id + " is busy-looping");
        }
        int generation = ++timerGeneration;
        if (nanos < Long.MAX_VALUE / 2) {
            schedule(
                    Math.max(nanos, 0),
                    () -> {
                        if (generation == timerGeneration) {
                            step();
                        }
                    });
        }
    }

    private void reportProgress(Raft running) {
        if (term() != lastLeaderTerm && considersItselfLeader()) {
            lastLeaderTerm = term();
            report(new RaftTraceEvent.BecameLeader(id, lastLeaderTerm, disk.log()));
        }
        for (; reportedCommitIndex < running.commitIndex(); reportedCommitIndex++) {
            report(
                    new RaftTraceEvent.Committed(
                            id, term(), disk.log().entry(reportedCommitIndex + 1)));
        }
    }

    private void send(List<OutboundMessage> messages) {
        for (OutboundMessage outbound : messages) {
            report(new RaftTraceEvent.MessageSent(id, wasExcluded, outbound.message()));
            cluster.network().send(id, outbound);
        }
    }

    private void apply(Raft running) {
        MemoryLogStorage log = disk.log();
        while (stateMachine.appliedIndex() < running.commitIndex()) {
            LogEntry entry = log.entry(stateMachine.appliedIndex() + 1);
            stateMachine.apply(entry);
            report(new RaftTraceEvent.Applied(id, entry.index(), stateMachine.hash()));
            requests.onApplied(entry);
        }
        if (stateMachine.appliedIndex() - log.base().index() > cluster.snapshotIntervalEntries()) {
            LogPosition last = log.entry(stateMachine.appliedIndex()).position();
            RaftMembership snapshotMembership = running.membershipAt(last.index());
            log.compact(
                    new RaftSnapshot(last, snapshotMembership, stateMachine.toBytes()),
                    cluster.random().nextInt(cluster.snapshotIntervalEntries()));
            running.compactMemberships(last.index());
        }
    }

    private void install(RaftSnapshot snapshot) {
        isInstalling = true;
        long delayNanos = cluster.random().nextLong(cluster.timing().electionTimeout().toNanos());
        schedule(delayNanos, () -> enqueue(running -> install(snapshot, running)));
    }

    private void install(RaftSnapshot snapshot, Raft running) {
        isInstalling = false;
        if (cluster.random().nextInt(5) == 0) {
            running.onSnapshotFailed();
            return;
        }
        stateMachine.restore(snapshot);
        running.onSnapshotInstalled(clock());
        reportedCommitIndex = stateMachine.appliedIndex();
        report(new RaftTraceEvent.Applied(id, stateMachine.appliedIndex(), stateMachine.hash()));
    }

    private long clock() {
        return time.now() - startedAt;
    }

    private void report(RaftTraceEvent event) {
        cluster.checker().observe(event);
    }

    private void schedule(long nanos, Runnable action) {
        int scheduledIn = incarnation;
        time.scheduleAfter(
                nanos,
                () -> {
                    if (scheduledIn == incarnation && pausedUntil > time.now()) {
                        schedule(pausedUntil - time.now(), action);
                    } else if (scheduledIn == incarnation) {
                        action.run();
                    }
                });
    }

    @Override
    public String toString() {
        return "disk %d, applied %d, %s%s"
                .formatted(
                        diskId(),
                        appliedIndex(),
                        exclusionReason().map(reason -> reason + ", ").orElse(""),
                        raft.map(running -> running.status(clock()).toString())
                                .orElse(id + " is down"));
    }
}
