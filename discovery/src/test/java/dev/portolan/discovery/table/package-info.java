/** Tests of the record table against a reference map. */
@NullMarked
package dev.portolan.discovery.table;

import org.jspecify.annotations.NullMarked;
