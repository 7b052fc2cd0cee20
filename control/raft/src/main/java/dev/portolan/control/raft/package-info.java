/**
 * The Raft consensus algorithm: leader election, log replication and membership changes. Section
 * numbers refer to Ongaro's dissertation, <i>Consensus: Bridging Theory and Practice</i> (2014).
 *
 * <p>{@link dev.portolan.control.raft.Raft} has no disk, network, thread or clock of its own. It
 * takes events and the current time and returns messages to send, so the same code runs in
 * simulation and in production.
 */
@NullMarked
package dev.portolan.control.raft;

import org.jspecify.annotations.NullMarked;
