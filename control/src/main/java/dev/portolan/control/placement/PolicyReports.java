package dev.portolan.control.placement;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Maintains the status of placement policies: the {@code Accepted} condition and the number of selected objects. Updates are coalesced to at most one per second for each policy. Not thread-safe.
 */
final class PolicyReports {
    static final Duration INTERVAL = Duration.ofSeconds(1);
    static final String ACCEPTED = "Accepted";

    private final Map<ResourceKey, ResourceKey> policyOf = new HashMap<>();
    private Optional<Instant> nextAt = Optional.empty();
    private boolean wanted;

    

    /**
 * Records the policy that now applies to a placement, or that none does.
 */
    void selects(ResourceKey placement, Optional<ResourceKey> policy, Instant now) {
        policy.ifPresentOrElse(
                key -> policyOf.put(placement, key), () -> policyOf.remove(placement));
        soon(now);
    }

    /**
 * Requests a report because a policy may have been added or changed.
 */
    void later() {
        wanted = true;
    }

    void soon(Instant now) {
        if (nextAt.isEmpty()) {
            nextAt = Optional.of(now.plus(INTERVAL));
        }
    }

    Optional<Instant> next() {
        return nextAt;
    }

    List<Effect> due(Mirror mirror, Instant now) {
        if (wanted) {
            wanted = false;
            soon(now);
        }
        if (nextAt.isEmpty() || nextAt.get().isAfter(now)) {
            return List.of();
        }
        nextAt = Optional.empty();
        Map<ResourceKey, Integer> counts = new HashMap<>();
        policyOf.values().forEach(policy -> counts.merge(policy, 1, Integer::sum));
        List<Effect> effects = new ArrayList<>();
        for (StoredObject object : mirror.all()) {
            if (Mirror.isPolicy(object.key().type())) {
                report(
                                object,
                                counts.getOrDefault(object.key(), 0),
                                Optional.ofNullable(mirror.faults().get(object.key())),
                                now)
                        .ifPresent(effects::add);
            }
        }
        return effects;
    }

    /** Malformed conditions count as absent, and so are overwritten. */
    private static List<Condition> conditions(StoredObject policy) {
        try {
            return policy.content().items("status", "conditions").stream()
                    .filter(node -> node.hasNonNull("type") && node.hasNonNull("status"))
                    .map(node -> Json.read(node, Condition.class))
                    .toList();
        } catch (DocumentException e) {
            return List.of();
        }
    }

    private static Optional<Effect> report(
            StoredObject policy, int selected, Optional<String> fault, Instant now) {
        List<Condition> before = conditions(policy);
        Condition accepted =
                Condition.of(
                        ACCEPTED,
                        fault.isEmpty(),
                        fault.isEmpty()
                                ? (selected == 0 ? "SelectsNothing" : "InForce")
                                : "Invalid",
                        fault.orElse(
                                selected == 0
                                        ? "no object matches, or other policies take precedence for all matching objects"
                                        : "applies to " + selected + (selected == 1 ? " object" : " objects")),
                        now);
        Document next =
                policy.content()
                        .edit(root -> {
                            ObjectNode status = root.withObject("/status");
                            status.set("conditions", Json.array(accepted.mergeInto(before)));
                            status.put("selected", selected);
                        });
        return next.at("status").equals(policy.content().at("status"))
                ? Optional.empty()
                : Optional.of(new Effect.WriteStatus(policy.key(), next, policy.revision()));
    }
}
