/**
 * Runs the scheduling logic on a private copy of the state, to answer what-if queries and to replay
 * past decisions. Nothing here writes to the store.
 */
@NullMarked
package dev.portolan.scheduler.loop.whatif;

import org.jspecify.annotations.NullMarked;
