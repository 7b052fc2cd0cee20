/**
 * Certificates, certificate rotation and TLS engines for the listeners of DNS over TLS, HTTPS and
 * gRPC.
 */
@NullMarked
package dev.portolan.dns.tls;

import org.jspecify.annotations.NullMarked;
