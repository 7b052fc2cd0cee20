/** The {@code secondary} plugin, which serves zones transferred from primary name servers. */
@NullMarked
package dev.portolan.dns.plugin.secondary;

import org.jspecify.annotations.NullMarked;
