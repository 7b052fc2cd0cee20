/** The {@code erratic} plugin, which injects faults for testing DNS clients. */
@NullMarked
package dev.portolan.dns.plugin.erratic;

import org.jspecify.annotations.NullMarked;
