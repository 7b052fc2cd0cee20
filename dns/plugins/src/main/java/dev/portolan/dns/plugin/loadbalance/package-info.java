/** The {@code loadbalance} plugin, which randomizes the order of A, AAAA and MX records. */
@NullMarked
package dev.portolan.dns.plugin.loadbalance;

import org.jspecify.annotations.NullMarked;
