package dev.portolan.control.raft;

import dev.portolan.model.simulation.VirtualTime;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The observer of a simulated cluster. It passes each event to every {@link RaftInvariant} and
 * fails at the first violation.
 */
final class RaftInvariantChecker {
    private final VirtualTime time;
    private final List<RaftInvariant> invariants = RaftInvariant.all();
    private final Set<Class<?>> observedTypes = new HashSet<>();
    private Consumer<String> listener = line -> {};
    private boolean isTracing;

    RaftInvariantChecker(VirtualTime time) {
        this.time = time;
    }

    void observe(RaftTraceEvent event) {
        observedTypes.add(
                event instanceof RaftTraceEvent.MessageSent sent
                        ? sent.message().getClass()
                        : event.getClass());
        if (isTracing) {
            listener.accept("%.6f %s".formatted(time.now() / 1e9, event));
        }
        for (RaftInvariant invariant : invariants) {
            invariant
                    .check(event)
                    .ifPresent(violation -> {
                        throw new AssertionError(
                                invariant.getClass().getSimpleName() + ": " + violation);
                    });
        }
    }

    /** Returns the event and message types that have occurred. */
    Set<Class<?>> observedTypes() {
        return observedTypes;
    }

    /** Starts writing one line per event to {@code sink}. */
    void traceTo(Consumer<String> sink) {
        listener = sink;
        isTracing = true;
    }
}
