/**
 * Decides which placements to schedule next: the work queue, the changes and timers that fill it,
 * and fairness between namespaces. Start with {@code WorkQueue}.
 */
@NullMarked
package dev.portolan.scheduler.loop.queue;

import org.jspecify.annotations.NullMarked;
