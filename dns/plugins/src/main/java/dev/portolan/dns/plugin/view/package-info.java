/**
 * The {@code view} plugin, which restricts a server block to the queries that match its expressions
 * (split-horizon DNS).
 */
@NullMarked
package dev.portolan.dns.plugin.view;

import org.jspecify.annotations.NullMarked;
