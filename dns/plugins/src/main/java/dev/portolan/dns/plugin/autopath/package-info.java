/**
 * The {@code autopath} plugin, which walks a client's search path on the server to save round
 * trips.
 */
@NullMarked
package dev.portolan.dns.plugin.autopath;

import org.jspecify.annotations.NullMarked;
