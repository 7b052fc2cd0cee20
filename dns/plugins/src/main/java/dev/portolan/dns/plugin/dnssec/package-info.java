/** The {@code dnssec} plugin, which signs responses on the fly. */
@NullMarked
package dev.portolan.dns.plugin.dnssec;

import org.jspecify.annotations.NullMarked;
