package dev.portolan.model.placement;

import java.util.Optional;

/**
 * Explains a placement by replaying the scheduling decision on the cluster state of that time. It
 * writes nothing. Blocking and thread-safe.
 */
@FunctionalInterface
public interface PlacementExplainer {
    /**
     * Recomputes the plan of a current or past placement.
     *
     * @return the plan, with a verdict for every cluster; empty if the store's history no longer
     *     includes its revision
     */
    Optional<Plan> explain(Placement placement);
}
