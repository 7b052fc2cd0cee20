/** Tests of the catalog informer and its cache file. */
@NullMarked
package dev.portolan.dns.catalog;

import org.jspecify.annotations.NullMarked;
