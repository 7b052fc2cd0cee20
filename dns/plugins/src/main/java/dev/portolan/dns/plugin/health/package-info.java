/** The {@code health} plugin, which provides an HTTP liveness endpoint. */
@NullMarked
package dev.portolan.dns.plugin.health;

import org.jspecify.annotations.NullMarked;
