/**
 * The entry point of the {@code portolan} program. Its subpackages hold the commands that start
 * servers, and the wiring of a control node. This is the only runtime module that depends on all
 * others.
 */
@NullMarked
package dev.portolan.daemon;

import org.jspecify.annotations.NullMarked;
