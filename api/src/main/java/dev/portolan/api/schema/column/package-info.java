/**
 * The printer columns of {@code kubectl get}. Each cell is a pure function of an object and the
 * current time.
 */
@NullMarked
package dev.portolan.api.schema.column;

import org.jspecify.annotations.NullMarked;
