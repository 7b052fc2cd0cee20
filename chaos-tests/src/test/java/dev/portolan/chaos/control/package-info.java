/** Short fault injection runs against the control store, and tests of the harness itself. */
@NullMarked
package dev.portolan.chaos.control;

import org.jspecify.annotations.NullMarked;
