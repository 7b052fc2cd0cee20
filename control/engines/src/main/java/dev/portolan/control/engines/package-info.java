/**
 * The assembly of a control node. {@link dev.portolan.control.engines.ControlNode} starts the
 * selected log engine (a Raft implementation: Portolan's own or Atomix) and runs the store on it.
 * Offline backup and restore are here because they need both the files of an engine and the formats
 * of the store.
 */
@NullMarked
package dev.portolan.control.engines;

import org.jspecify.annotations.NullMarked;
