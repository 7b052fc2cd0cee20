/** Tests of the {@code geoip} plugin, with a small generated database. */
@NullMarked
package dev.portolan.dns.plugin.geoip;

import org.jspecify.annotations.NullMarked;
