/** The {@code cache} plugin, which caches the responses of later plugins in the chain. */
@NullMarked
package dev.portolan.dns.plugin.cache;

import org.jspecify.annotations.NullMarked;
