/** Tests of the {@code sign} plugin. */
@NullMarked
package dev.portolan.dns.plugin.sign;

import org.jspecify.annotations.NullMarked;
