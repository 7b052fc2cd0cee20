package dev.portolan.control.placement;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of one step of the scheduling loop.
 * @param effects the side effects for the driver to execute
 * @param wakeAt the time by which the driver must deliver {@link Input.Woke}; replaces the time from earlier steps
 */
public record Step(List<Effect> effects, Optional<Instant> wakeAt) {
    public Step {
        effects = List.copyOf(effects);
    }
}
