package dev.portolan.control.raft;

import dev.portolan.model.simulation.VirtualTime;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The observer of a simulated cluster. It passes each event to every {@link Check} and fails at the first violation.
 */
final class Witness {
    private final VirtualTime time;
    private final List<Check> checks = Check.all();
    private final Set<Class<?>> seen = new HashSet<>();
    private Consumer<String> listener = line -> {};
    private boolean isHeard;

    Witness(VirtualTime time) {
        this.time = time;
    }

    void see(Fact fact) {
        seen.add(fact instanceof Fact.Said said ? said.message().getClass() : fact.getClass());
        if (isHeard) {
            listener.accept("%.6f %s".formatted(time.now() / 1e9, fact));
        }
        for (Check check : checks) {
            check.see(fact)
                    .ifPresent(complaint -> {
                        throw new AssertionError(
                                check.getClass().getSimpleName() + ": " + complaint);
                    });
        }
    }

    /**
 * Returns the event and message types that have occurred.
 */
    Set<Class<?>> seen() {
        return seen;
    }

    /**
 * Starts writing one line per event to {@code sink}.
 */
    void tell(Consumer<String> next) {
        listener = next;
        isHeard = true;
    }
}
