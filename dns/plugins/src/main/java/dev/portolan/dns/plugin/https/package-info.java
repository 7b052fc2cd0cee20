/** The {@code https} plugin, which sets the limits of DNS over HTTPS listeners. */
@NullMarked
package dev.portolan.dns.plugin.https;

import org.jspecify.annotations.NullMarked;
