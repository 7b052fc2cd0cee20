package dev.portolan.model.resource;

/** The consistency level of a read from the {@link ResourceStore}. */
public sealed interface ReadConsistency {
    /** Reflects every write that was acknowledged before the read began. */
    record Linearizable() implements ReadConsistency {}

    /** Reads this node's replica of the state, which may be stale. */
    record Local() implements ReadConsistency {}

    /** Reads this node's replica once it has reached {@code revision}. */
    record NotOlderThan(Revision revision) implements ReadConsistency {}

    ReadConsistency LINEARIZABLE = new Linearizable();
    ReadConsistency LOCAL = new Local();
}
