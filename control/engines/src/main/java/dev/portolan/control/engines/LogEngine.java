package dev.portolan.control.engines;

/**
 * The implementation that replicates the command log. Each engine stores it in its own format, so
 * only a backup moves the state from one to another.
 */
public enum LogEngine {
    /** Portolan's own Raft library. This is the default. */
    EMBEDDED,
    /** An external etcd cluster. The nodes keep nothing on disk and never contact each other. */
    ETCD,
    /** Atomix Raft with added durability guards. Does not support membership changes. */
    ATOMIX
}
