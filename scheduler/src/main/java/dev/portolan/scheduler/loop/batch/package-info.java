/**
 * Pure algorithms for workloads that are scheduled together: the order of their decisions, and a
 * search for a better order when capacity is short.
 */
@NullMarked
package dev.portolan.scheduler.loop.batch;

import org.jspecify.annotations.NullMarked;
