package dev.portolan.replication.agent;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Controls the pods on the agent's node that use a group's claims. Real pods do not ask before they
 * write, so they are kept from starting, and killed when the lease ends. Thread-safe; failures
 * throw {@link dev.portolan.replication.ReplicationException}.
 */
public interface PodFence {
    /** The fence of a simulated member, whose pods ask the {@link MemberWriteGate} instead. */
    PodFence COOPERATIVE = new CooperativePods();

    /**
     * The pods of a group on this node.
     *
     * @param present whether there is any
     * @param idle whether none of them can be writing
     * @param waiting whether any waits to be admitted
     * @param running whether any has passed its gate and has processes
     * @param unguarded the reason why the fence does not cover one of them, or an empty string
     */
    record Pods(
            boolean present, boolean idle, boolean waiting, boolean running, String unguarded) {}

    /**
     * The time that a group's pods have left.
     *
     * @param lease the time until they are killed
     * @param writes with an enforced RPO, the time until they are frozen
     */
    record Allowance(Duration lease, Optional<Duration> writes) {}

    /** A freeze of pods, which ends when it is closed. */
    interface Frozen extends AutoCloseable {
        /** Returns the IDs of the frozen processes. */
        List<Long> processes();

        @Override
        void close();
    }

    Pods inspect(GroupClaims group);

    /**
     * Returns the reason why the node's hardware watchdog does not work. The pods are still killed
     * while the fence lives.
     */
    Optional<String> deviceFailure();

    /**
     * Sets the times after which the pods are frozen and killed, even if the agent has died. Needs
     * no API server.
     *
     * @param remaining the time left; called after the fence has read its clock, so that a stall of
     *     the agent cannot extend it. If the lease is not positive, the earlier deadlines stay.
     */
    void extend(GroupClaims group, Supplier<Allowance> remaining);

    /**
     * Like {@link #extend}, and lets waiting pods start. A pod that uses several groups starts once
     * all of them have admitted it.
     */
    void admit(GroupClaims group, Supplier<Allowance> remaining);

    /**
     * Kills the pods now that their lease has ended, as the node's clock may not show after a pause
     * of its virtual machine. Pods that could restart without passing the gate are frozen instead,
     * until the next {@link #extend}. Does not wait.
     */
    void expire(GroupClaims group);

    /**
     * Asks running pods to terminate within their grace period, and returns true once they have.
     */
    boolean drain(GroupClaims group);

    /** Kills the pods, and returns when their processes are gone. Needs no API server. */
    void stop(GroupClaims group);

    /**
     * Runs a command in each running pod, and returns the reason why it failed or timed out in one,
     * or that none runs. Needs the API server.
     */
    Optional<String> exec(GroupClaims group, PodCommand command);

    /** Freezes the pods' processes, and returns when none of them is in a write. */
    Frozen freeze(GroupClaims group);

    /**
     * Starts or deletes an idle pod that keeps the claims mounted on this node while the workload
     * does not.
     */
    void keepMounted(GroupClaims group, boolean needed);

    /** Ends the fencing of a group. Running pods keep running. */
    void release(GroupClaims group);
}
