/** The {@code header} plugin, which sets and clears header flags of queries and responses. */
@NullMarked
package dev.portolan.dns.plugin.header;

import org.jspecify.annotations.NullMarked;
