/**
 * Answers questions about placement policies: which policy selects an object, which clusters its
 * author may use, and which workloads its affinity terms match.
 */
@NullMarked
package dev.portolan.scheduler.loop.policy;

import org.jspecify.annotations.NullMarked;
