/**
 * The {@code chaos} plugin, which reports the server's version and host name in the CHAOS class.
 */
@NullMarked
package dev.portolan.dns.plugin.chaos;

import org.jspecify.annotations.NullMarked;
