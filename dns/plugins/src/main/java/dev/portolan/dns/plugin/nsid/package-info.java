/** The {@code nsid} plugin, which identifies the responding server (RFC 5001). */
@NullMarked
package dev.portolan.dns.plugin.nsid;

import org.jspecify.annotations.NullMarked;
