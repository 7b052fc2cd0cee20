/** The {@code ready} plugin, which serves an HTTP readiness endpoint. */
@NullMarked
package dev.portolan.dns.plugin.ready;

import org.jspecify.annotations.NullMarked;
