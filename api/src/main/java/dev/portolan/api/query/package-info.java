/**
 * The options of get, list and watch requests: selectors, pagination and resourceVersion semantics.
 */
@NullMarked
package dev.portolan.api.query;

import org.jspecify.annotations.NullMarked;
