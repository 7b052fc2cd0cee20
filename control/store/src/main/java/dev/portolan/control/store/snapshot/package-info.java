/**
 * Snapshot files of the state machine. They are written atomically in the background, in
 * checksummed chunks, and a node that lacks one downloads it from a peer chunk by chunk. The Raft
 * log's own snapshot holds only a reference to such a file.
 */
@NullMarked
package dev.portolan.control.store.snapshot;

import org.jspecify.annotations.NullMarked;
