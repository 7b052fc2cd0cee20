/** The {@code bufsize} plugin, which limits the size of UDP responses. */
@NullMarked
package dev.portolan.dns.plugin.bufsize;

import org.jspecify.annotations.NullMarked;
