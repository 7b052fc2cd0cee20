/** A short DNS fuzzing run, and tests that the response checks detect violations. */
@NullMarked
package dev.portolan.chaos.dns;

import org.jspecify.annotations.NullMarked;
