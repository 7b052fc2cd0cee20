/** The {@code geoip} plugin, which looks up a client's location in a MaxMind database. */
@NullMarked
package dev.portolan.dns.plugin.geoip;

import org.jspecify.annotations.NullMarked;
