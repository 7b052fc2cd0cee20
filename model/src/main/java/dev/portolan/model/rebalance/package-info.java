/**
 * Rebalancing, which moves running replicas to improve the placement of all workloads together: the
 * objective, proposed moves, the disruption budget and the Rebalance API object.
 */
@NullMarked
package dev.portolan.model.rebalance;

import org.jspecify.annotations.NullMarked;
