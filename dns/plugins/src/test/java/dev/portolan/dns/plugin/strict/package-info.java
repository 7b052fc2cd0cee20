/** Tests of the {@code strict} plugin, including a comparison with Knot DNS. */
@NullMarked
package dev.portolan.dns.plugin.strict;

import org.jspecify.annotations.NullMarked;
