/**
 * Rendering of objects and lists in the format that the client negotiated: full objects, a Table,
 * or PartialObjectMetadata.
 */
@NullMarked
package dev.portolan.api.kube.table;

import org.jspecify.annotations.NullMarked;
