/** The {@code whoami} plugin, which returns the client's own address and port. */
@NullMarked
package dev.portolan.dns.plugin.whoami;

import org.jspecify.annotations.NullMarked;
