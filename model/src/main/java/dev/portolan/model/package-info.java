/**
 * Portolan's shared domain types as immutable values, and the interfaces (ports) between its
 * modules. No code here does I/O, starts a thread or reads a clock.
 */
@NullMarked
package dev.portolan.model;

import org.jspecify.annotations.NullMarked;
