/**
 * The {@code tsig} plugin, which verifies TSIG signatures on queries and signs the responses (RFC
 * 8945).
 */
@NullMarked
package dev.portolan.dns.plugin.tsig;

import org.jspecify.annotations.NullMarked;
