/**
 * The plugin API and the utilities that plugins share. Each plugin has a subpackage with its
 * implementation, its setup and a manual page. {@link dev.portolan.dns.plugin.BuiltInDnsPlugins}
 * lists all plugins in chain order.
 */
@NullMarked
package dev.portolan.dns.plugin;

import org.jspecify.annotations.NullMarked;
