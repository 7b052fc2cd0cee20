/** The {@code debug} plugin, which enables debug logging for the DNS server. */
@NullMarked
package dev.portolan.dns.plugin.debug;

import org.jspecify.annotations.NullMarked;
