/** The {@code root} plugin, which sets the base directory for relative paths in a server block. */
@NullMarked
package dev.portolan.dns.plugin.root;

import org.jspecify.annotations.NullMarked;
