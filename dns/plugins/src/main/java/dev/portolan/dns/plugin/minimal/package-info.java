/**
 * The {@code minimal} plugin, which strips the authority and additional sections from positive
 * responses.
 */
@NullMarked
package dev.portolan.dns.plugin.minimal;

import org.jspecify.annotations.NullMarked;
