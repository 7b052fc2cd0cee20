/** Tests of the {@code dnstap} plugin. */
@NullMarked
package dev.portolan.dns.plugin.dnstap;

import org.jspecify.annotations.NullMarked;
