/** The {@code prometheus} plugin, which exports query metrics under CoreDNS's metric names. */
@NullMarked
package dev.portolan.dns.plugin.prometheus;

import org.jspecify.annotations.NullMarked;
