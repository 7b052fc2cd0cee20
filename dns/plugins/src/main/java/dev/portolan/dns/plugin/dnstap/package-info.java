/** The {@code dnstap} plugin, which logs queries and responses to a collector in dnstap format. */
@NullMarked
package dev.portolan.dns.plugin.dnstap;

import org.jspecify.annotations.NullMarked;
