/**
 * The kinds that an API server serves, with their names, schemas and OpenAPI documents, and
 * schema-driven validation, pruning and defaulting. Start with {@code KindRegistry}.
 */
@NullMarked
package dev.portolan.api.schema;

import org.jspecify.annotations.NullMarked;
