/**
 * Bounds-checked binary encoding for Raft messages and journal files. Start at {@link
 * dev.portolan.control.raft.wire.WireCodec}.
 */
@NullMarked
package dev.portolan.control.raft.wire;

import org.jspecify.annotations.NullMarked;
