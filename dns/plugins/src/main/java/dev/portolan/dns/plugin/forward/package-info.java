/**
 * The {@code forward} plugin, which proxies queries to upstream resolvers over UDP, TCP, TLS or
 * HTTPS.
 */
@NullMarked
package dev.portolan.dns.plugin.forward;

import org.jspecify.annotations.NullMarked;
