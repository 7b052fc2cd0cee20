package dev.portolan.replication.recovery;

import dev.portolan.model.resource.MessageText;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOrder;
import dev.portolan.replication.view.ApplicationView;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes the automatic failovers of one namespace follow {@link RecoveryOrder}. An application waits
 * until those of earlier waves are writable elsewhere, but only for a bounded time. Pure.
 */
final class FailoverOrder {
    private static final Duration WAIT_PER_WAVE = Duration.ofMinutes(2);
    private static final int MAX_WAVES = 5;

    private FailoverOrder() {}

    /**
     * Returns the reason to delay the application's failover.
     *
     * @param overdue the time since the policy's {@code autoFailover.after} has passed
     */
    static Optional<String> reasonToWait(ApplicationView view, Duration overdue) {
        ProtectedApplication application = view.application();
        if (application.status().recovery().isPresent()) {
            return Optional.empty();
        }
        List<List<ProtectedApplication>> waves;
        try {
            waves = RecoveryOrder.waves(view.cohort());
        } catch (IllegalArgumentException cycle) {
            // Concurrent writes can slip a cycle past admission. It must not prevent a failover.
            return Optional.empty();
        }
        List<String> ahead = new ArrayList<>();
        for (int i = 0; i < waves.size(); i++) {
            if (waves.get(i).stream().anyMatch(other -> other.name().equals(application.name()))) {
                Duration left = WAIT_PER_WAVE.multipliedBy(Math.min(i, MAX_WAVES)).minus(overdue);
                return ahead.isEmpty() || !left.isPositive()
                        ? Optional.empty()
                        : Optional.of(
                                "waiting at most %d s for %s to fail over first"
                                        .formatted(left.toSeconds(), MessageText.list(ahead)));
            }
            waves.get(i).stream()
                    .filter(other ->
                            other.status().primary().equals(application.status().primary()))
                    .forEach(other -> ahead.add(other.name()));
        }
        return Optional.empty();
    }
}
