/** Tests of the {@code transfer} plugin. */
@NullMarked
package dev.portolan.dns.plugin.transfer;

import org.jspecify.annotations.NullMarked;
