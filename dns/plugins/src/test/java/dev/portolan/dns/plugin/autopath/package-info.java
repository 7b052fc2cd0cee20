/** Tests of the {@code autopath} plugin. */
@NullMarked
package dev.portolan.dns.plugin.autopath;

import org.jspecify.annotations.NullMarked;
