/** Tests of the {@code forward} plugin. */
@NullMarked
package dev.portolan.dns.plugin.forward;

import org.jspecify.annotations.NullMarked;
