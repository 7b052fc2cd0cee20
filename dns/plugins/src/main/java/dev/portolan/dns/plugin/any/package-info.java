/** The {@code any} plugin, which gives minimal responses to ANY queries (RFC 8482). */
@NullMarked
package dev.portolan.dns.plugin.any;

import org.jspecify.annotations.NullMarked;
