/** Tests of the peer transport, with valid and misbehaving peers. */
@NullMarked
package dev.portolan.control.raft.peer;

import org.jspecify.annotations.NullMarked;
