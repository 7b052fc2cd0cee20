package dev.portolan.model.cluster;

import dev.portolan.model.quantity.ResourceVector;

/**
 * One bar of a cluster's capacity histogram: nodes that are alike in what they offer and in what is
 * free on them.
 *
 * @param allocatable what each of them offers to pods
 * @param free what is left on each of them
 * @param count how many there are
 * @param pool the index of their pool in the member's {@code status.nodePools}
 */
public record NodeShape(ResourceVector allocatable, ResourceVector free, int count, int pool) {
    public NodeShape {
        // What is zero in every resource is left out where it is written down.
        allocatable = allocatable == null ? ResourceVector.ZERO : allocatable;
        free = free == null ? ResourceVector.ZERO : free;
        if (count < 1) {
            throw new IllegalArgumentException(
                    "a node shape stands for at least one node, not " + count);
        }
    }

    /** Creates a shape in the first pool. */
    public NodeShape(ResourceVector allocatable, ResourceVector free, int count) {
        this(allocatable, free, count, 0);
    }
}
