/**
 * Persistent state for {@link dev.portolan.control.raft.Raft}: the write-ahead log (journal),
 * snapshots, the current term and vote, and the node's identity. Start at {@link
 * dev.portolan.control.raft.journal.NodeDirectory}. Corruption is reported and never repaired
 * silently.
 */
@NullMarked
package dev.portolan.control.raft.journal;

import org.jspecify.annotations.NullMarked;
