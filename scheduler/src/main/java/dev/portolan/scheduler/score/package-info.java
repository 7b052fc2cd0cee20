/**
 * Soft scheduling preferences. Each scorer rates clusters from 0 to 100 and reports the measurement
 * behind the score.
 */
@NullMarked
package dev.portolan.scheduler.score;

import org.jspecify.annotations.NullMarked;
