/**
 * A DNS server that is configured by a CoreDNS Corefile. The subpackages contain the wire format,
 * the Corefile parser, the listeners and the plugin chain. The server answers from a local copy of
 * the state, so it keeps working when the rest of the federation is unreachable.
 */
@NullMarked
package dev.portolan.dns;

import org.jspecify.annotations.NullMarked;
