package dev.portolan.chaos.control;

import dev.portolan.control.engines.LogEngine;

/**
 * The fault that a round injects. The constant names appear in the results files and in {@code
 * --kind}.
 */
public enum FaultKind {
    /** Kills all nodes with {@code kill -9} and discards unsynced data on every disk. */
    POWER_CUT(true),
    /**
     * A power cut after which the old leader restarts last, so the others must have every
     * acknowledged write.
     */
    POWER_CUT_LEADER_LAST(true),
    /** Kills one node, usually the leader, with {@code kill -9}. */
    KILL(false),
    /** Kills all nodes with {@code kill -9}. Unsynced data survives. */
    KILL_ALL(false),
    /** Pauses one node, usually the leader, with SIGSTOP for longer than an election takes. */
    PAUSE(false),
    /** Blocks traffic between some nodes, in one or both directions. */
    PARTITION(false),
    /**
     * Restarts a follower with an empty disk. The cluster must reject it, and it is then replaced.
     */
    WIPE(false),
    /** Keeps a follower down until it needs a snapshot to catch up. */
    LAG(false),
    /** Kills and restarts each node in turn. */
    ROLLING_RESTART(false),
    /** Delays every fsync on one node, usually the leader. */
    SLOW_DISK(true),
    /** Fails all writes on one node with ENOSPC. The node must halt, and is restarted later. */
    FULL_DISK(true),
    /** Fails fsync on one node and loses the affected data. The node must halt. */
    SYNC_ERROR(true),
    /** Flips bits in a follower's files and restarts it. */
    BIT_FLIP(false),
    /** Shifts the wall clocks of random nodes by different offsets. */
    CLOCK_JUMP(true),
    /** Adds, removes and replaces nodes and transfers leadership, with kills in between. */
    MEMBERSHIP(false),
    /** Partitions the leader, then reads a key from it that its successor has overwritten. */
    DEPOSED_BY_PARTITION(false),
    /**
     * Pauses and resumes the leader, then reads a key from it that its successor has overwritten.
     */
    DEPOSED_BY_PAUSE(false),
    /** Kills one etcd member, usually its leader, with {@code kill -9}. */
    ETCD_KILL(false),
    /** Pauses one etcd member, usually its leader, with SIGSTOP. */
    ETCD_PAUSE(false),
    /** Kills two or all three etcd members, and restarts them. */
    ETCD_QUORUM_LOSS(false),
    /**
     * Pauses a node while the others replace the log that it needs by snapshots, and compact etcd.
     */
    ETCD_COMPACTION(false);

    private final boolean needsPreloadLibrary;

    FaultKind(boolean needsPreloadLibrary) {
        this.needsPreloadLibrary = needsPreloadLibrary;
    }

    /**
     * Returns true if the fault can run on an engine. Only the embedded engine has membership
     * changes, and nodes on etcd have no disks.
     */
    public boolean isSupportedBy(LogEngine engine) {
        return switch (this) {
            case KILL,
                    KILL_ALL,
                    PAUSE,
                    PARTITION,
                    ROLLING_RESTART,
                    CLOCK_JUMP,
                    DEPOSED_BY_PARTITION,
                    DEPOSED_BY_PAUSE ->
                    true;
            case POWER_CUT,
                    POWER_CUT_LEADER_LAST,
                    WIPE,
                    LAG,
                    SLOW_DISK,
                    FULL_DISK,
                    SYNC_ERROR,
                    BIT_FLIP ->
                    engine != LogEngine.ETCD;
            case MEMBERSHIP -> engine == LogEngine.EMBEDDED;
            case ETCD_KILL, ETCD_PAUSE, ETCD_QUORUM_LOSS, ETCD_COMPACTION ->
                    engine == LogEngine.ETCD;
        };
    }

    /** Returns true if the fault needs the LD_PRELOAD library, and therefore a C compiler. */
    public boolean needsPreloadLibrary() {
        return needsPreloadLibrary;
    }
}
