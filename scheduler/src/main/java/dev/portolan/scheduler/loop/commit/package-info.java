/** Turns the scheduler's plans into Placement objects, and into the effects that commit them. */
@NullMarked
package dev.portolan.scheduler.loop.commit;

import org.jspecify.annotations.NullMarked;
