/** Tests of the {@code template} plugin. */
@NullMarked
package dev.portolan.dns.plugin.template;

import org.jspecify.annotations.NullMarked;
