/** Tests of the {@code secondary} plugin. */
@NullMarked
package dev.portolan.dns.plugin.secondary;

import org.jspecify.annotations.NullMarked;
