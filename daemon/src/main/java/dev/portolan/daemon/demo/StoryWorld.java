package dev.portolan.daemon.demo;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.simulator.journal.JournalCheck;

import java.util.List;
import java.util.Optional;

/**
 * The operations that the demo's scripted outage needs outside the control cluster's API: injecting
 * faults, querying DNS, and reading a member's volume.
 */
interface StoryWorld {
    /** Powers a member off. Its API server, agent and pods stop; its disks are preserved. */
    void kill(ClusterName member) throws InterruptedException;

    /** Powers a member on after {@link #kill}. */
    void restart(ClusterName member);

    /** Freezes every process in a member, like SIGSTOP. Its clocks keep running. */
    void pause(ClusterName member) throws InterruptedException;

    void resume(ClusterName member);

    /** Sets the round-trip time between two members, in both directions. */
    void setRoundTrip(ClusterName first, ClusterName second, double millis);

    /** Returns the simulated round-trip time between two members. */
    double roundTripMillis(ClusterName first, ClusterName second);

    /** Uses up a member's free capacity with a workload that the federation does not manage. */
    void exhaustCapacity(ClusterName member);

    /** Deletes the workload that {@link #exhaustCapacity} created. */
    void releaseCapacity(ClusterName member);

    /** Resolves a name as a client outside all members. Returns the addresses in answer order. */
    List<String> resolve(String name);

    /** Resolves a name as a client inside a member. Returns the addresses in answer order. */
    List<String> resolve(String name, ClusterName client);

    /**
     * Returns the DNS server's explanation of its answer to a client inside a member, with one line
     * per candidate.
     */
    String explainAnswer(String name, ClusterName client);

    /** Returns the member whose address range contains the address. */
    Optional<ClusterName> memberOf(String address);

    /** Returns true if the member's address range contains the address. */
    boolean ownsAddress(ClusterName member, String address);

    /**
     * Reads the database's journal from a member's disk. A missing file yields an empty journal.
     */
    JournalCheck journal(ClusterName member);

    /** Returns the number of volume writes that fencing has rejected in a member. */
    long deniedWrites(ClusterName member);
}
