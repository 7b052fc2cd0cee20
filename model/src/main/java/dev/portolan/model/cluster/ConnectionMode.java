package dev.portolan.model.cluster;

/** The side that opens the connection between the control cluster and a member. */
public enum ConnectionMode {
    /** The control cluster connects to the member's API server. */
    Push,

    /** The member's agent connects to the control cluster, and tunnels its requests. */
    Pull
}
