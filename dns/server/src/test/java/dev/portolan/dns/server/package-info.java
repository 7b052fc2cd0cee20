/** Tests of the listeners, query routing and reloads. */
@NullMarked
package dev.portolan.dns.server;

import org.jspecify.annotations.NullMarked;
