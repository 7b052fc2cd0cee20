/**
 * A simulated database workload that appends checksummed lines to its volume, and a checker for the
 * result. Tests use these journals to verify what was written, in which cluster, and in which
 * epoch.
 */
@NullMarked
package dev.portolan.simulator.journal;

import org.jspecify.annotations.NullMarked;
