/** Tests of the {@code errors} plugin. */
@NullMarked
package dev.portolan.dns.plugin.errors;

import org.jspecify.annotations.NullMarked;
