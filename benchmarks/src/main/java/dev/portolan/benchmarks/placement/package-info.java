/**
 * Benchmarks of the scheduler: decision latency, commit throughput, memory, and placement quality
 * against a solver's optimum.
 */
@NullMarked
package dev.portolan.benchmarks.placement;

import org.jspecify.annotations.NullMarked;
