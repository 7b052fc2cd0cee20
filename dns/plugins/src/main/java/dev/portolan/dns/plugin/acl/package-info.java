/** The {@code acl} plugin, which allows or denies queries by client address and query type. */
@NullMarked
package dev.portolan.dns.plugin.acl;

import org.jspecify.annotations.NullMarked;
