package dev.portolan.replication;

import dev.portolan.model.volume.Epoch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides when the primary of a new epoch may start writing. Applies after the Lease was overwritten with the new epoch, and withholds the primary's spec until no older lease can still be valid. Pure.
 */
final class Promotion {
    private final Duration drift;

    /**
 * @param drift the time by which a lease may appear to last longer on another machine
 */
    Promotion(Duration drift) {
        this.drift = drift;
    }

    GroupStep decide(Situation situation, Orders orders) {
        Duration left = waitLeft(situation);
        String cause = situation.grant().reason();
        if (left.isPositive()) {
            return situation
                    .unsettled(
                            situation.moving(),
                            cause + "; waiting " + left.toMillis() + " ms for older leases to expire")
                    .after(orders.toOthers());
        }
        Optional<GroupStep> lost = LostPrimary.follow(situation);
        if (lost.isPresent()) {
            return lost.get();
        }
        List<Effect> effects = new ArrayList<>();
        // Skip an unreachable primary: its current spec is unknown.
        if (situation.group().reachable().contains(situation.grant().primary())) {
            effects.add(orders.toPrimary());
        }
        effects.addAll(orders.toOthers());
        return situation.fenced(situation.moving(), cause).after(effects);
    }

    /**
 * Returns the time for which the primary of an older epoch may still write.
 */
    private Duration waitLeft(Situation situation) {
        Epoch epoch = situation.grant().epoch();
        boolean first = epoch.equals(Epoch.NONE.next());
        boolean stopped =
                situation.group().parts().values().stream()
                        .flatMap(part -> part.status().stepDown().stream())
                        .anyMatch(down -> down.epoch().next().equals(epoch));
        if (first || stopped) {
            return Duration.ZERO;
        }
        Duration now = situation.context().now().uptime();
        Duration lease = situation.group().lease().orElseThrow().lease().duration();
        return situation.memory().sealedSince().orElse(now).plus(lease).plus(drift).minus(now);
    }
}
