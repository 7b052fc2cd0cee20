/**
 * The {@code multisocket} plugin, which spreads clients over several UDP sockets on one address.
 */
@NullMarked
package dev.portolan.dns.plugin.multisocket;

import org.jspecify.annotations.NullMarked;
