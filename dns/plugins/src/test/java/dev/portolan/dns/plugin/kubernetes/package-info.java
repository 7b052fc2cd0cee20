/** Tests of the {@code kubernetes} plugin and the plugins that depend on it. */
@NullMarked
package dev.portolan.dns.plugin.kubernetes;

import org.jspecify.annotations.NullMarked;
