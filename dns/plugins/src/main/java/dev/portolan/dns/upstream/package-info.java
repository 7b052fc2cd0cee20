/**
 * The code shared by plugins that query upstream servers: options, selection order, health checks
 * and TLS.
 */
@NullMarked
package dev.portolan.dns.upstream;

import org.jspecify.annotations.NullMarked;
