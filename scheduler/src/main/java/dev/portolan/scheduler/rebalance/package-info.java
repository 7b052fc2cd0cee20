/**
 * The rebalancer: a fleet-wide objective function, and a local search that improves the placement
 * of all workloads together. This package only proposes moves; the scheduling loop executes them.
 */
@NullMarked
package dev.portolan.scheduler.rebalance;

import org.jspecify.annotations.NullMarked;
