/**
 * The values that the scheduling loop exchanges with its driver in each step: inputs go in, effects
 * come out.
 */
@NullMarked
package dev.portolan.scheduler.loop.step;

import org.jspecify.annotations.NullMarked;
