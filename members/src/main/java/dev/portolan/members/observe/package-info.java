/**
 * Observation of member clusters: health probes, informer caches, and the validated inventory,
 * workload and service state derived from them. Heartbeats and latency jitter are filtered out, so
 * that only significant changes reach the replicated log.
 */
@NullMarked
package dev.portolan.members.observe;

import org.jspecify.annotations.NullMarked;
