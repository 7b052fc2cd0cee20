/**
 * The {@code hosts} plugin, which serves entries in {@code /etc/hosts} format from a file and from
 * the Corefile.
 */
@NullMarked
package dev.portolan.dns.plugin.hosts;

import org.jspecify.annotations.NullMarked;
