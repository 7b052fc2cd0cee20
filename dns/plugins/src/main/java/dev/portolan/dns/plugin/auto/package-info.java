/** The {@code auto} plugin, which serves every zone file in a directory. */
@NullMarked
package dev.portolan.dns.plugin.auto;

import org.jspecify.annotations.NullMarked;
