/** The {@code cancel} plugin, which sets a timeout on each query. */
@NullMarked
package dev.portolan.dns.plugin.cancel;

import org.jspecify.annotations.NullMarked;
