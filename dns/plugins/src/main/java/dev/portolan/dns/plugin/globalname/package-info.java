/**
 * The {@code globalname} plugin, which serves GlobalName and DNSEndpoint objects in zones outside
 * {@code clusterset.local}.
 */
@NullMarked
package dev.portolan.dns.plugin.globalname;

import org.jspecify.annotations.NullMarked;
