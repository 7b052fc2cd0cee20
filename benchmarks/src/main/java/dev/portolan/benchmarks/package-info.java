/**
 * The shared parts of the benchmarks: load generation, child processes and reports. The subpackages
 * hold the suites, which use JMH for single components and real processes for end-to-end
 * measurements.
 */
@NullMarked
package dev.portolan.benchmarks;

import org.jspecify.annotations.NullMarked;
