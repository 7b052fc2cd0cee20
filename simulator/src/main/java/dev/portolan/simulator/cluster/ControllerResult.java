package dev.portolan.simulator.cluster;

import dev.portolan.model.resource.Write;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of one pass of a simulated controller.
 *
 * @param requeueAt the time at which to run again even if nothing changes
 */
record ControllerResult(List<ControllerEffect> effects, Optional<Instant> requeueAt) {
    ControllerResult {
        effects = List.copyOf(effects);
    }

    /** Collects the effects of a pass. Not thread-safe. */
    static final class Builder {
        private final List<ControllerEffect> effects = new ArrayList<>();
        private Optional<Instant> requeueAt = Optional.empty();

        Builder effect(ControllerEffect effect) {
            effects.add(effect);
            return this;
        }

        Builder write(Write write) {
            return effect(new ControllerEffect.StoreWrite(write));
        }

        Builder write(Optional<Write> write) {
            write.ifPresent(this::write);
            return this;
        }

        /** Requests another pass no later than {@code time}. */
        Builder requeueAt(Instant time) {
            if (requeueAt.isEmpty() || time.isBefore(requeueAt.get())) {
                requeueAt = Optional.of(time);
            }
            return this;
        }

        ControllerResult build() {
            return new ControllerResult(effects, requeueAt);
        }
    }
}
