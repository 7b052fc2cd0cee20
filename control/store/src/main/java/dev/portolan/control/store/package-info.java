/**
 * The object store on top of the state machine. {@link dev.portolan.control.store.ReplicatedStore}
 * sends writes through a command log, and {@link dev.portolan.control.store.InMemoryStore} applies
 * them directly.
 */
@NullMarked
package dev.portolan.control.store;

import org.jspecify.annotations.NullMarked;
