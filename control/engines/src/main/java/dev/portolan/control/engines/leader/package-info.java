/**
 * Request routing that the embedded and Atomix engines share: forwarding proposals and ReadIndex
 * requests to the leader, waiting for the local apply, and querying peers for snapshots. Start at
 * {@link dev.portolan.control.engines.leader.LeaderClient}.
 */
@NullMarked
package dev.portolan.control.engines.leader;

import org.jspecify.annotations.NullMarked;
