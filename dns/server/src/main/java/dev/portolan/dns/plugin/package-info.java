/**
 * The plugin API and the utilities that plugins share. The plugins are subpackages in the module
 * {@code dns/plugins}.
 */
@NullMarked
package dev.portolan.dns.plugin;

import org.jspecify.annotations.NullMarked;
