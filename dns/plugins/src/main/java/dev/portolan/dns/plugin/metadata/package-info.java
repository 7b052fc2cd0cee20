/** The {@code metadata} plugin, which lets other plugins attach labeled values to a query. */
@NullMarked
package dev.portolan.dns.plugin.metadata;

import org.jspecify.annotations.NullMarked;
