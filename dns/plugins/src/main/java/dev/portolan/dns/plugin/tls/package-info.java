/** The {@code tls} plugin, which configures the certificate for DNS over TLS, HTTPS and gRPC. */
@NullMarked
package dev.portolan.dns.plugin.tls;

import org.jspecify.annotations.NullMarked;
