/**
 * The simulated network between clusters. A TCP proxy in front of each listener identifies the
 * client's cluster by its source address, and delays, stalls or resets the connection. Delays come
 * from a table of round-trip times between cloud regions.
 */
@NullMarked
package dev.portolan.simulator.network;

import org.jspecify.annotations.NullMarked;
