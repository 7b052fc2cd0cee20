/**
 * Benchmarks of member cluster management: joining, propagation, endpoint reporting, failover and
 * idle cost.
 */
@NullMarked
package dev.portolan.benchmarks.members;

import org.jspecify.annotations.NullMarked;
