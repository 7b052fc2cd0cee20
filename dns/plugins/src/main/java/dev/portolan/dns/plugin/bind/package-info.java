/** The {@code bind} plugin, which selects the addresses that a server block listens on. */
@NullMarked
package dev.portolan.dns.plugin.bind;

import org.jspecify.annotations.NullMarked;
