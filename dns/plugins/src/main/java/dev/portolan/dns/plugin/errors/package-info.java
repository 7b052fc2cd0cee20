/** The {@code errors} plugin, which logs errors that occur while serving queries. */
@NullMarked
package dev.portolan.dns.plugin.errors;

import org.jspecify.annotations.NullMarked;
