/**
 * The {@code local} plugin, which answers queries for localhost so that they are never forwarded.
 */
@NullMarked
package dev.portolan.dns.plugin.local;

import org.jspecify.annotations.NullMarked;
