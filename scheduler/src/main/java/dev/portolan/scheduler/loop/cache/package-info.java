/**
 * The scheduling loop's in-memory state: an informer-style copy of the store, parsed workloads,
 * gangs, plugin responses and decisions in flight. Start with {@code ClusterCache}.
 */
@NullMarked
package dev.portolan.scheduler.loop.cache;

import org.jspecify.annotations.NullMarked;
