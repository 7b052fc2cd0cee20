/**
 * Predictions of what a change would do in the members: the differences between copies, and dry
 * runs.
 */
@NullMarked
package dev.portolan.propagation.diff;

import org.jspecify.annotations.NullMarked;
