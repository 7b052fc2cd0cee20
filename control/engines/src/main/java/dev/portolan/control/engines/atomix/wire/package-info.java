/**
 * Explicit wire formats for Atomix's Raft messages. They keep network input away from Atomix's Kryo
 * serializer, which would instantiate whichever classes the bytes specify.
 */
@NullMarked
package dev.portolan.control.engines.atomix.wire;

import org.jspecify.annotations.NullMarked;
