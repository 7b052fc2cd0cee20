/** Tests of the {@code cache} plugin. */
@NullMarked
package dev.portolan.dns.plugin.cache;

import org.jspecify.annotations.NullMarked;
