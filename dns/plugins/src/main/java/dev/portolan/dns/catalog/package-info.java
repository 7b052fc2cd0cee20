/**
 * Supplies the service catalog to the DNS plugins. A watch on the store keeps the catalog current,
 * and plugins read it through one volatile reference.
 */
@NullMarked
package dev.portolan.dns.catalog;

import org.jspecify.annotations.NullMarked;
