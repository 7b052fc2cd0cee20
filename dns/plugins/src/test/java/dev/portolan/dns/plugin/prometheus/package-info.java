/** Tests of the {@code prometheus} plugin. */
@NullMarked
package dev.portolan.dns.plugin.prometheus;

import org.jspecify.annotations.NullMarked;
