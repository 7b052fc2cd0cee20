/**
 * The catalog of exported services that DNS answers from, with its incremental builder, its indexes
 * and its serialized form. Start with {@code ServiceCatalog}.
 */
@NullMarked
package dev.portolan.discovery.catalog;

import org.jspecify.annotations.NullMarked;
