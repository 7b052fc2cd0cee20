/**
 * Leases by witnesses: the rule by which a replica member votes on its primary's lease, the client
 * and server that carry those votes, and the controller's record of the terms in use.
 */
@NullMarked
package dev.portolan.replication.lease;

import org.jspecify.annotations.NullMarked;
