package dev.portolan.control.store.log;

import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An in-process {@link CommandLog} for tests and simulations, without disk, network or threads.
 * Every node that is not paused applies a command before {@link #propose} returns.
 */
public final class MemoryCommandLog implements CommandLog {
    private static final class Entry {
        final Term term;
        final byte[] command;

        Entry(Term term, byte[] command) {
            this.term = term;
            this.command = command;
        }
    }

    /** The log, term and leader that all nodes share. */
    private static final class Group {
        final List<Entry> entries = new ArrayList<>();
        final List<MemoryCommandLog> nodes = new ArrayList<>();
        long term = 1;
        int leader;
    }

    private final Group group;
    private final StateMachine stateMachine;
    private final int nodeIndex;
    private final List<Runnable> listeners = new ArrayList<>();
    private long applied;
    private boolean paused;
    private boolean closed;

    private MemoryCommandLog(Group group, StateMachine stateMachine) {
        this.group = group;
        this.stateMachine = stateMachine;
        this.nodeIndex = group.nodes.size();
        group.nodes.add(this);
    }

    /** Creates one node per state machine. The first node is the leader of term 1. */
    public static List<MemoryCommandLog> createGroup(List<StateMachine> stateMachines) {
        Group group = new Group();
        stateMachines.forEach(stateMachine -> new MemoryCommandLog(group, stateMachine));
        return List.copyOf(group.nodes);
    }

    @Override
    public LogIndex propose(byte[] command, Duration timeout) {
        synchronized (group) {
            checkOpen();
            if (paused) {
                throw new StoreException(Reason.UNAVAILABLE, "this node is paused");
            }
            group.entries.add(new Entry(new Term(group.term), command.clone()));
            group.nodes.forEach(MemoryCommandLog::catchUp);
            return new LogIndex(group.entries.size());
        }
    }

    @Override
    public LogIndex readIndex(Duration timeout) {
        synchronized (group) {
            checkOpen();
            if (paused) {
                throw new StoreException(Reason.UNAVAILABLE, "this node is paused");
            }
            return new LogIndex(applied);
        }
    }

    @Override
    public Leadership leadership() {
        return new Leadership() {
            @Override
            public Optional<Term> leaderTerm() {
                synchronized (group) {
                    return group.leader == nodeIndex && !closed
                            ? Optional.of(new Term(group.term))
                            : Optional.empty();
                }
            }

            @Override
            public void onChange(Runnable listener) {
                synchronized (group) {
                    listeners.add(listener);
                }
            }
        };
    }

    /** Makes this node the leader of the next term. */
    public void becomeLeader() {
        List<Runnable> toNotify = new ArrayList<>();
        synchronized (group) {
            group.term++;
            group.leader = nodeIndex;
            group.nodes.forEach(node -> toNotify.addAll(node.listeners));
        }
        toNotify.forEach(Runnable::run);
    }

    /** Stops this node from applying entries and serving requests until {@link #resume}. */
    public void pause() {
        synchronized (group) {
            paused = true;
        }
    }

    /** Resumes this node and applies the entries it missed. */
    public void resume() {
        synchronized (group) {
            paused = false;
            catchUp();
        }
    }

    /** Installs a snapshot of another node's state, as a follower that lags too far would. */
    public void restoreFrom(MemoryCommandLog other) {
        synchronized (group) {
            LogIndex index = new LogIndex(other.applied);
            applied = stateMachine.restore(index, other.stateMachine.snapshot(index)).value();
        }
    }

    @Override
    public void close() {
        synchronized (group) {
            closed = true;
        }
    }

    private void catchUp() {
        while (!paused && !closed && applied < group.entries.size()) {
            Entry entry = group.entries.get((int) applied);
            applied++;
            stateMachine.apply(new LogIndex(applied), entry.term, entry.command.clone());
        }
    }

    private void checkOpen() {
        if (closed) {
            throw new StoreException(Reason.CLOSED, "the log is closed");
        }
    }
}
