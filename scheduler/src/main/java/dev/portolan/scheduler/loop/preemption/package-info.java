/**
 * Chooses lower-priority replicas to evict when a workload does not fit, within
 * PodDisruptionBudgets if possible.
 */
@NullMarked
package dev.portolan.scheduler.loop.preemption;

import org.jspecify.annotations.NullMarked;
