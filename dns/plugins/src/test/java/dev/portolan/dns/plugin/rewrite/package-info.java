/** Tests of the {@code rewrite} plugin. */
@NullMarked
package dev.portolan.dns.plugin.rewrite;

import org.jspecify.annotations.NullMarked;
