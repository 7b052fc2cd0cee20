/**
 * Selection of the member clusters that hold the replicas of a volume group, by topology, storage
 * class, scheduler verdict and latency.
 */
@NullMarked
package dev.portolan.replication.planner;

import org.jspecify.annotations.NullMarked;
