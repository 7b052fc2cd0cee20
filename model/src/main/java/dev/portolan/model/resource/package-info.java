/**
 * Stored API objects: their keys, immutable JSON content and revisions, and the interface of the
 * versioned store that holds them.
 */
@NullMarked
package dev.portolan.model.resource;

import org.jspecify.annotations.NullMarked;
