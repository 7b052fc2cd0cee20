/** The {@code log} plugin, which writes the query log. */
@NullMarked
package dev.portolan.dns.plugin.log;

import org.jspecify.annotations.NullMarked;
