/**
 * The {@code sign} plugin, which signs zone files with DNSSEC for the {@code file} and {@code auto}
 * plugins to serve.
 */
@NullMarked
package dev.portolan.dns.plugin.sign;

import org.jspecify.annotations.NullMarked;
