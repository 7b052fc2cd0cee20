/**
 * The entry point of the {@code portolan} program. Its subpackages hold the command line and the
 * wiring of a control node. This is the only runtime module that depends on all others and reads
 * the wall clock.
 */
@NullMarked
package dev.portolan.daemon;

import org.jspecify.annotations.NullMarked;
