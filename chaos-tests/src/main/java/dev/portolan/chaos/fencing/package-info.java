/** Long runs of the deterministic simulation of volume fencing. */
@NullMarked
package dev.portolan.chaos.fencing;

import org.jspecify.annotations.NullMarked;
