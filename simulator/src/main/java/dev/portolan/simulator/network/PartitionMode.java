package dev.portolan.simulator.network;

/** The way a network partition appears to clients. */
public enum PartitionMode {
    /** Packets are dropped: existing and new connections stall until the partition heals. */
    HANG,
    /** Packets are rejected: existing connections are reset and new ones refused. */
    REFUSE
}
