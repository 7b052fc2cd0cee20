/** Benchmarks of volume replication: throughput, snapshot time and bytes transferred. */
@NullMarked
package dev.portolan.benchmarks.volumes;

import org.jspecify.annotations.NullMarked;
