/**
 * The health of a member: its API server, its identity and its agent. Start at {@code
 * MemberProber}. Heartbeats and latency jitter are filtered out, so that only significant changes
 * reach the replicated log.
 */
@NullMarked
package dev.portolan.members.health;

import org.jspecify.annotations.NullMarked;
