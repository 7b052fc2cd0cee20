/** The {@code timeouts} plugin, which configures the timeouts of TCP connections. */
@NullMarked
package dev.portolan.dns.plugin.timeouts;

import org.jspecify.annotations.NullMarked;
