/**
 * Member clusters: their location, capacity, taints and mutual latencies, and the interface for
 * reading and writing objects in them.
 */
@NullMarked
package dev.portolan.model.cluster;

import org.jspecify.annotations.NullMarked;
