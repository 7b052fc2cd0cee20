package dev.portolan.simulator.cluster;

import dev.portolan.model.resource.Write;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of one pass of a simulated controller.
 * @param wakeAt the time at which to run again even if nothing changes
 */
record Step(List<Effect> effects, Optional<Instant> wakeAt) {
    Step {
        effects = List.copyOf(effects);
    }

    /**
 * Collects the effects of a pass. Not thread-safe.
 */
    static final class Builder {
        private final List<Effect> effects = new ArrayList<>();
        private Optional<Instant> wakeAt = Optional.empty();

        Builder effect(Effect effect) {
            effects.add(effect);
            return this;
        }

        Builder write(Write write) {
            return effect(new Effect.Put(write));
        }

        Builder write(Optional<Write> write) {
            write.ifPresent(this::write);
            return this;
        }

        /**
 * Requests another pass no later than {@code time}.
 */
        Builder wakeAt(Instant time) {
            if (wakeAt.isEmpty() || time.isBefore(wakeAt.get())) {
                wakeAt = Optional.of(time);
            }
            return this;
        }

        Step build() {
            return new Step(effects, wakeAt);
        }
    }
}
