/** Tests of the query log format. */
@NullMarked
package dev.portolan.dns.plugin.log;

import org.jspecify.annotations.NullMarked;
