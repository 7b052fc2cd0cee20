/**
 * The replicated state machine: the immutable federation state, the commands that change it, its
 * watch history and capacity reservations, and the versioned formats of commands and snapshots.
 *
 * <p>The code is deterministic and uses no I/O, threads, clock or randomness. Replicas that apply
 * the same commands produce identical snapshots.
 */
@NullMarked
package dev.portolan.control.store.state;

import org.jspecify.annotations.NullMarked;
