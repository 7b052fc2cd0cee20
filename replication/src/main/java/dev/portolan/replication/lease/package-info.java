/**
 * The Lease of a volume group's primary, shared by the replication controller and the volume agent.
 */
@NullMarked
package dev.portolan.replication.lease;

import org.jspecify.annotations.NullMarked;
