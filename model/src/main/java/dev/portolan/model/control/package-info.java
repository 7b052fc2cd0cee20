/**
 * Interfaces to the control cluster: membership, leadership and the Raft term, events and backups.
 */
@NullMarked
package dev.portolan.model.control;

import org.jspecify.annotations.NullMarked;
