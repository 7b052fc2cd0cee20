/**
 * Support for {@code portolan dns}, the standalone resolver: replication of the service catalog
 * from the control cluster, and the training workload for the JVM's AOT cache.
 */
@NullMarked
package dev.portolan.daemon.resolver;

import org.jspecify.annotations.NullMarked;
