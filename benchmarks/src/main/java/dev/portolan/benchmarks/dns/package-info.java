/**
 * Benchmarks of the DNS server: throughput and latency against NSD, Knot and BIND, memory use, and
 * startup.
 */
@NullMarked
package dev.portolan.benchmarks.dns;

import org.jspecify.annotations.NullMarked;
