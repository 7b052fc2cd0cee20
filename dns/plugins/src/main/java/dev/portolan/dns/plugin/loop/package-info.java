/** The {@code loop} plugin, which detects forwarding loops. */
@NullMarked
package dev.portolan.dns.plugin.loop;

import org.jspecify.annotations.NullMarked;
