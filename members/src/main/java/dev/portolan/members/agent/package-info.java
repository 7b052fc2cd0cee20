/**
 * The agent that runs in each member cluster. It renews a heartbeat Lease, measures round-trip
 * times to the other members, and stores the results in its own cluster, so it keeps working while
 * the control cluster is down.
 */
@NullMarked
package dev.portolan.members.agent;

import org.jspecify.annotations.NullMarked;
