/**
 * The {@code portolan} plugin, also called {@code multicluster}, which serves cluster set zones
 * such as {@code clusterset.local} from the service catalog.
 */
@NullMarked
package dev.portolan.dns.plugin.portolan;

import org.jspecify.annotations.NullMarked;
