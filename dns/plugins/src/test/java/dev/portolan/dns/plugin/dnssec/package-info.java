/** Tests of the {@code dnssec} plugin. */
@NullMarked
package dev.portolan.dns.plugin.dnssec;

import org.jspecify.annotations.NullMarked;
