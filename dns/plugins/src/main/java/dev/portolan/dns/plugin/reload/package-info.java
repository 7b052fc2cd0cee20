/** The {@code reload} plugin, which reloads the Corefile when it changes. */
@NullMarked
package dev.portolan.dns.plugin.reload;

import org.jspecify.annotations.NullMarked;
