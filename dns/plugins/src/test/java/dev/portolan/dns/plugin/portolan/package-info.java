/** Tests of the {@code portolan} plugin. */
@NullMarked
package dev.portolan.dns.plugin.portolan;

import org.jspecify.annotations.NullMarked;
