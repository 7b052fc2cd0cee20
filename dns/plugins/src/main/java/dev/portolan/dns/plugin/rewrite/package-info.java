/** The {@code rewrite} plugin, which modifies incoming queries and outgoing responses. */
@NullMarked
package dev.portolan.dns.plugin.rewrite;

import org.jspecify.annotations.NullMarked;
