/**
 * The scheduling loop, which turns changes of templates, policies and member clusters into
 * committed Placements. A template is a manifest that a user has applied to the control cluster.
 * Its Placement records how many replicas each member cluster runs.
 *
 * <p>Start with {@link SchedulingLoop}, a deterministic state machine without I/O. {@link
 * SchedulingLoopDriver} connects it to the store. The scheduling algorithm is injected.
 */
@NullMarked
package dev.portolan.scheduler.loop;

import org.jspecify.annotations.NullMarked;
