/** Simulation scenarios under many seeds, and tests that the invariant checks detect bugs. */
@NullMarked
package dev.portolan.chaos.simulation;

import org.jspecify.annotations.NullMarked;
