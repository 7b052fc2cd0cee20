/**
 * The {@code strict} plugin, which makes other plugins follow the RFCs where CoreDNS deviates from
 * them.
 */
@NullMarked
package dev.portolan.dns.plugin.strict;

import org.jspecify.annotations.NullMarked;
