package dev.portolan.control.engines;

/**
 * The implementation that replicates the command log. Each engine has its own file format, so a
 * node cannot switch engines.
 */
public enum LogEngine {
    /** Portolan's embedded Raft library. This is the default. */
    PORTOLAN,
    /** Atomix Raft with added durability guards. Does not support membership changes. */
    ATOMIX
}
