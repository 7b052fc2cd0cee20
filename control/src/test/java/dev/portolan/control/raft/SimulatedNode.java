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
 * A simulated node that drives {@link Raft} as the production loop does, but in virtual time. It can pause, crash and lose its disk.
 */
final class SimulatedNode {
    /**
 * More consecutive immediate wakeups without work than this count as a busy loop.
 */
    private static final int SPINNING = 100;

    private final NodeName id;
    private final SimulatedCluster cluster;
    private final VirtualTime time;
    private final Deque<Consumer<Raft>> inputs = new ArrayDeque<>();
    private Members founding;
    private Members members;
    private SimulatedDisk disk;
    private boolean hasLostDisk;
    private Optional<Raft> raft = Optional.empty();
    private Optional<Echo> echo = Optional.empty();
    private long echoedAt;
    private Replica replica = new Replica();
    private Calls calls;
    private long startedAt;
    private long pausedUntil;

    /**
 * Incremented on each start and crash, which cancels all actions scheduled earlier.
 */
    private int life;

    private int sleeps;
    private int idle;
    private boolean isWoken;
    private boolean isForcing;
    private boolean isInstalling;
    private boolean wasExcluded;
    private long led;
    private long committed;

    /**
 * Creates a stopped node with an empty disk.
 * @param founding the membership from the node's settings
 */
    SimulatedNode(NodeName id, Members founding, SimulatedCluster cluster) {
        this.id = id;
        this.cluster = cluster;
        this.time = cluster.time();
        this.founding = founding;
        this.members = founding;
        this.disk = SimulatedDisk.of(id, cluster.newDisk(), cluster.witness());
        this.calls = new Calls(cluster);
    }

    NodeName id() {
        return id;
    }

    Members founding() {
        return founding;
    }

    long disk() {
        return disk.name();
    }

    boolean hasLostDisk() {
        return hasLostDisk;
    }

    boolean isUp() {
        return raft.isPresent();
    }

    long term() {
        return disk.ballots().term();
    }

    long last() {
        return disk.log().last().index();
    }

    long applied() {
        return replica.applied();
    }

    /**
 * Returns the node's latest membership or, while it is down, the last one it had.
 */
    Members members() {
        raft.ifPresent(running -> members = running.status(clock()).members());
        return members;
    }

    /**
 * Returns the leader known to this node, which may be itself.
 */
    Optional<SimulatedNode> leader() {
        return raft.flatMap(running -> running.status(clock()).leader()).map(cluster::node);
    }

    boolean believesToLead() {
        return leader().filter(leader -> leader == this).isPresent();
    }

    /**
 * Returns true if this node is the leader and has committed an entry in its term.
 */
    boolean isLeading() {
        return raft.filter(Raft::isLeading).isPresent();
    }

    Optional<Message.Excluded.Reason> excluded() {
        return raft.flatMap(Raft::excluded);
    }

    // Lifecycle and faults

    void start() {
        life++;
        startedAt = time.now();
        replica = new Replica();
        disk.log().snapshot().ifPresent(replica::restore);
        committed = replica.applied();
        raft =
                Optional.of(
                        new Raft(
                                id,
                                disk.name(),
                                cluster.timing(),
                                disk.log(),
                                disk.ballots(),
                                founding,
                                cluster.random(),
                                clock()));
        wake();
    }

    void crash() {
        members();
        life++;
        raft = Optional.empty();
        echo = Optional.empty();
        echoedAt = 0;
        disk.crash(cluster.random(), cluster.has(Sabotage.FORGETS_BALLOTS));
        calls = new Calls(cluster);
        inputs.clear();
        isWoken = false;
        isForcing = false;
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
    void loseDisk(Members next) {
        if (isUp()) {
            crash();
        }
        founding = next;
        members = next;
        hasLostDisk = true;
        long name = cluster.has(Sabotage.HIDES_LOST_DISKS) ? disk.name() : cluster.newDisk();
        disk = SimulatedDisk.of(id, name, cluster.witness());
        start();
    }

    /**
 * Freezes the node, like a long GC pause.
 */
    void pause(long nanos) {
        pausedUntil = time.now() + nanos;
    }

    // Inputs

    void receive(NodeName from, Message message) {
        Optional<Message> answer =
                pausedUntil > time.now()
                        ? Optional.empty()
                        : echo.flatMap(known -> known.answer(from, message));
        if (isUp() && answer.isPresent()) {
            echoedAt = clock();
            say(List.of(new Letter(from, answer.get())));
        } else {
            input(running -> running.receive(from, message, clock()));
        }
    }

    void arriving(NodeName from) {
        input(running -> running.arriving(from, clock()));
    }

    void propose(long command) {
        input(running -> calls.propose(command, running));
    }

    void read(long number) {
        input(running -> calls.read(number, running, clock()));
    }

    void learn(Position entry) {
        input(running -> running.committed(entry));
    }

    void change(UnaryOperator<Members> change) {
        input(running -> running.change(change.apply(members()), clock()));
    }

    void handOver(NodeName to) {
        input(running -> running.handOver(to, clock()));
    }

    private void input(Consumer<Raft> input) {
        if (isUp()) {
            inputs.add(input);
            wake();
        }
    }

    // Event loop

    private void wake() {
        if (!isWoken) {
            isWoken = true;
            later(0, this::step);
        }
    }

    private void step() {
        isWoken = false;
        if (isForcing) {
            return;
        }
        Raft running = raft.orElseThrow();
        echo.ifPresent(known -> running.echoed(known.leader(), known.term(), echoedAt));
        boolean isIdle = inputs.isEmpty();
        while (!inputs.isEmpty()) {
            inputs.remove().accept(running);
        }
        wasExcluded = excluded().isPresent();
        Outbox outbox = running.turn(clock());
        echo = echo.filter(known -> known.agreesWith(running.echo()));
        look(running);
        say(outbox.now());
        if (disk.log().isForced()) {
            idle = isIdle && outbox.now().isEmpty() ? idle + 1 : 0;
            finish(running, outbox);
        } else {
            force(running, outbox);
        }
    }

    private void force(Raft running, Outbox outbox) {
        isForcing = true;
        if (cluster.has(Sabotage.PROMISES_TOO_EARLY)) {
            say(outbox.onceForced());
        }
        later(
                cluster.diskTime(),
                () -> {
                    disk.log().force();
                    running.forced();
                    isForcing = false;
                    finish(running, outbox);
                    wake();
                });
    }

    private void finish(Raft running, Outbox outbox) {
        echo = running.echo();
        say(outbox.onceForced());
        if (!isInstalling) {
            apply(running);
            running.toInstall().ifPresent(this::install);
        }
        calls.answerReads(running, term());
        sleep(running.wakeAt() - clock());
    }

    private void sleep(long nanos) {
        if (nanos <= 0 && idle > SPINNING) {
            throw new IllegalStateException(id + " is busy-looping");
        }
        int number = ++sleeps;
        if (nanos < Long.MAX_VALUE / 2) {
            later(
                    Math.max(nanos, 0),
                    () -> {
                        if (number == sleeps) {
                            step();
                        }
                    });
        }
    }

    private void look(Raft running) {
        if (term() != led && believesToLead()) {
            led = term();
            see(new Fact.Leads(id, led, disk.log()));
        }
        for (; committed < running.committed(); committed++) {
            see(new Fact.Committed(id, term(), disk.log().entry(committed + 1)));
        }
    }

    private void say(List<Letter> letters) {
        for (Letter letter : letters) {
            see(new Fact.Said(id, wasExcluded, letter.message()));
            cluster.network().send(id, letter);
        }
    }

    private void apply(Raft running) {
        MemoryLog log = disk.log();
        while (replica.applied() < running.committed()) {
            Entry entry = log.entry(replica.applied() + 1);
            replica.apply(entry);
            see(new Fact.Applied(id, entry.index(), replica.state()));
            calls.applied(entry);
        }
        if (replica.applied() - log.base().index() > cluster.snapshotEvery()) {
            Position last = log.entry(replica.applied()).position();
            Members then = running.membersAt(last.index());
            log.compact(
                    new Snapshot(last, then, replica.toBytes()),
                    cluster.random().nextInt(cluster.snapshotEvery()));
            running.forget(last.index());
        }
    }

    private void install(Snapshot snapshot) {
        isInstalling = true;
        long time = cluster.random().nextLong(cluster.timing().election().toNanos());
        later(time, () -> input(running -> install(snapshot, running)));
    }

    private void install(Snapshot snapshot, Raft running) {
        isInstalling = false;
        if (cluster.random().nextInt(5) == 0) {
            running.notInstalled();
            return;
        }
        replica.restore(snapshot);
        running.installed(clock());
        committed = replica.applied();
        see(new Fact.Applied(id, replica.applied(), replica.state()));
    }

    private long clock() {
        return time.now() - startedAt;
    }

    private void see(Fact fact) {
        cluster.witness().see(fact);
    }

    private void later(long nanos, Runnable what) {
        int now = life;
        time.in(
                nanos,
                () -> {
                    if (now == life && pausedUntil > time.now()) {
                        later(pausedUntil - time.now(), what);
                    } else if (now == life) {
                        what.run();
                    }
                });
    }

    @Override
    public String toString() {
        return "disk %d, applied %d, %s%s"
                .formatted(
                        disk(),
                        applied(),
                        excluded().map(reason -> reason + ", ").orElse(""),
                        raft.map(running -> running.status(clock()).toString())
                                .orElse(id + " is down"));
    }
}
