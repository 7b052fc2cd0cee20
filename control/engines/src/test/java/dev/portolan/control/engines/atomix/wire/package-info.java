/** Round-trip, truncation and fuzz tests for the wire formats of Atomix messages. */
@NullMarked
package dev.portolan.control.engines.atomix.wire;

import org.jspecify.annotations.NullMarked;
