/** Validation and status of GlobalNames and DNSEndpoints. */
@NullMarked
package dev.portolan.dns.names;

import org.jspecify.annotations.NullMarked;
