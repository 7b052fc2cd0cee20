package dev.portolan.model.resource;

/**
 * The consistency level of a read from the {@link ResourceStore}.
 */
public sealed interface ReadLevel {
    /** Reflects every write that was acknowledged before the read began. */
    record Linearizable() implements ReadLevel {}

    /**
 * Reads this node's replica of the state, which may be stale.
 */
    record Local() implements ReadLevel {}

    /**
 * Reads this node's replica once it has reached {@code revision}.
 */
    record NotOlderThan(Revision revision) implements ReadLevel {}

    ReadLevel LINEARIZABLE = new Linearizable();
    ReadLevel LOCAL = new Local();
}
