/** Tests of the {@code tls} plugin. */
@NullMarked
package dev.portolan.dns.plugin.tls;

import org.jspecify.annotations.NullMarked;
