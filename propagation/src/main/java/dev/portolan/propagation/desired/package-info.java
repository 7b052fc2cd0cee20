/**
 * The desired state of the federation: an index over the store, from which the controllers of
 * members read immutable snapshots, and learn what has changed.
 */
@NullMarked
package dev.portolan.propagation.desired;

import org.jspecify.annotations.NullMarked;
