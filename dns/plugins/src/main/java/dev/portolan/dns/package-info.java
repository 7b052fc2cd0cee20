/**
 * The complete DNS server, assembled from the module {@code dns/server}, the built-in plugins and
 * the service catalog. The server answers from a local copy of the state, so it keeps working when
 * the rest of the federation is unreachable.
 */
@NullMarked
package dev.portolan.dns;

import org.jspecify.annotations.NullMarked;
