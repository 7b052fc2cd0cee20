/** The {@code dns64} plugin, which synthesizes AAAA records for clients behind NAT64. */
@NullMarked
package dev.portolan.dns.plugin.dns64;

import org.jspecify.annotations.NullMarked;
