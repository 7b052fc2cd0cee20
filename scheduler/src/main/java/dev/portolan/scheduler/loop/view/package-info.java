/**
 * Builds the scheduling algorithm's input from the caches: reserved capacity, service locations and
 * quota usage. Start with {@code SchedulingView}.
 */
@NullMarked
package dev.portolan.scheduler.loop.view;

import org.jspecify.annotations.NullMarked;
