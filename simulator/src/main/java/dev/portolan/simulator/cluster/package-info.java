/**
 * The Kubernetes controllers of a simulated member cluster. Each is a pure function from a snapshot
 * of the objects and the time to a list of effects, which one loop executes.
 */
@NullMarked
package dev.portolan.simulator.cluster;

import org.jspecify.annotations.NullMarked;
