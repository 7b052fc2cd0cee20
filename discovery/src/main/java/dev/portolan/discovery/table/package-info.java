/** A memory-efficient, copy-on-write hash table for many small binary records. */
@NullMarked
package dev.portolan.discovery.table;

import org.jspecify.annotations.NullMarked;
