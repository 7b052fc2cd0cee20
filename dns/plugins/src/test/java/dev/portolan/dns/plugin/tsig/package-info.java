/** Tests of the {@code tsig} plugin. */
@NullMarked
package dev.portolan.dns.plugin.tsig;

import org.jspecify.annotations.NullMarked;
