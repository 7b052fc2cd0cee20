/** Tests of zones in memory. */
@NullMarked
package dev.portolan.dns.zone;

import org.jspecify.annotations.NullMarked;
