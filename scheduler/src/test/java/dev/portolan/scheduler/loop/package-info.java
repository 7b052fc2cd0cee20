/**
 * Tests of the scheduling loop. Most run it against the real state machine in virtual time, through
 * {@code SchedulingLoopHarness}.
 */
@NullMarked
package dev.portolan.scheduler.loop;

import org.jspecify.annotations.NullMarked;
