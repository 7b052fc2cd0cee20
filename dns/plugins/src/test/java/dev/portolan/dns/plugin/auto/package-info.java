/** Tests of the {@code auto} plugin. */
@NullMarked
package dev.portolan.dns.plugin.auto;

import org.jspecify.annotations.NullMarked;
