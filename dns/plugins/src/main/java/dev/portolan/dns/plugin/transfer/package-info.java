/**
 * The {@code transfer} plugin, which authorizes outgoing zone transfers and sends NOTIFY messages
 * to secondaries.
 */
@NullMarked
package dev.portolan.dns.plugin.transfer;

import org.jspecify.annotations.NullMarked;
