/**
 * Immutable sorted collections whose versions share structure, so that an update and the comparison
 * of two versions cost only what has changed.
 */
@NullMarked
package dev.portolan.model.collection;

import org.jspecify.annotations.NullMarked;
