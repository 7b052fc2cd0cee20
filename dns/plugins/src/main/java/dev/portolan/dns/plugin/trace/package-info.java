/**
 * The {@code trace} plugin, which emits a span for each query and for each plugin that handles it.
 */
@NullMarked
package dev.portolan.dns.plugin.trace;

import org.jspecify.annotations.NullMarked;
