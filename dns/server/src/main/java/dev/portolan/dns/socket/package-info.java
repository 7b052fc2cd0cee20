/**
 * Low-level I/O for the DNS server: UDP sockets that receive and send in batches, and non-blocking
 * TCP and TLS streams.
 */
@NullMarked
package dev.portolan.dns.socket;

import org.jspecify.annotations.NullMarked;
