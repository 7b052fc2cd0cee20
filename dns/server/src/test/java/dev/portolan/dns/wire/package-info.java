/** Tests of the DNS wire format. */
@NullMarked
package dev.portolan.dns.wire;

import org.jspecify.annotations.NullMarked;
