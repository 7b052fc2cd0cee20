/** Tests of the {@code trace} plugin. */
@NullMarked
package dev.portolan.dns.plugin.trace;

import org.jspecify.annotations.NullMarked;
