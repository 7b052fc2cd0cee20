/**
 * Benchmarks of the replicated store: throughput against etcd, latency, memory, snapshots and
 * leader failover.
 */
@NullMarked
package dev.portolan.benchmarks.control;

import org.jspecify.annotations.NullMarked;
