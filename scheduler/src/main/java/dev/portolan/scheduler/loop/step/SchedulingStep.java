package dev.portolan.scheduler.loop.step;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of one step of the scheduling loop.
 *
 * @param effects the side effects for the driver to execute
 * @param wakeAt the time by which the driver must deliver {@link SchedulingInput.TimerFired};
 *     replaces the time from earlier steps
 */
public record SchedulingStep(List<SchedulingEffect> effects, Optional<Instant> wakeAt) {
    public SchedulingStep {
        effects = List.copyOf(effects);
    }
}
