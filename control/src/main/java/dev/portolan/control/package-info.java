/**
 * The replicated store of the control cluster. {@link dev.portolan.control.ControlNode} connects
 * the command log, the state machine that applies it, watches, snapshots and backups.
 */
@NullMarked
package dev.portolan.control;

import org.jspecify.annotations.NullMarked;
