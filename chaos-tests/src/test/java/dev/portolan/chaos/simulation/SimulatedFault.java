package dev.portolan.chaos.simulation;

/** A kind of fault that the simulation can inject. */
public enum SimulatedFault {
    /** Member clusters become unreachable for a while, and some lose all their pods. */
    MEMBERS_FAIL,
    /** Nodes are removed and added, and unmanaged pods start and stop. */
    CAPACITY_CHANGES,
    /** Round-trip times between members change. */
    LATENCY_CHANGES,
    /** Operators add and remove cluster taints. */
    TAINTS_CHANGE,
    /** Watch events reach the scheduling loop late. */
    DELIVERY_LATE,
    /** Watch events reach the scheduling loop twice, the second time possibly after newer ones. */
    DELIVERY_REPEATED,
    /** The store receives a delayed duplicate of a request. */
    REQUESTS_REPEATED,
    /** Commits are rejected for no reason that the scheduling loop can see. */
    COMMITS_REFUSED,
    /** A commit gets no response, and may or may not have taken effect. */
    RESPONSES_LOST,
    /** The leader fails, and a new leader starts from the stored state. */
    LEADER_CHANGES
}
