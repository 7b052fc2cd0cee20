/** The {@code template} plugin, which generates responses from the query with Go templates. */
@NullMarked
package dev.portolan.dns.plugin.template;

import org.jspecify.annotations.NullMarked;
