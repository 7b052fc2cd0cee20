package dev.portolan.propagation.apply;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** The oracle of {@link PolicyOverrides}: it visits all Placements in one pass. */
public final class FullOverrides {
    private final FullDesiredState state;
    private final Map<ResourceKey, PlacementPolicy> placedBy = new HashMap<>();
    private final Map<ResourceKey, Set<PlacementPolicy>> reachedBy = new HashMap<>();
    private final Map<ResourceKey, DesiredObject> changed = new TreeMap<>();

    private FullOverrides(FullDesiredState state) {
        this.state = state;
    }

    /**
     * @param definitions the CustomResourceDefinitions stored in the control cluster
     */
    public static FullDesiredState addTo(
            FullDesiredState state,
            List<Placement> placements,
            List<Document> definitions,
            Function<ResourceKey, Optional<StoredObject>> objects) {
        var step = new FullOverrides(state);
        Map<String, Optional<StoredObject>> policies = new HashMap<>();
        for (Placement placement : placements) {
            if (placement.policyKey().isEmpty()) {
                continue;
            }
            Optional<StoredObject> stored =
                    policies.computeIfAbsent(
                            placement.spec().policy(), _ -> placement.policyKey().flatMap(objects));
            step.add(placement, definitions, stored);
        }
        return step.result();
    }

    private void add(
            Placement placement, List<Document> definitions, Optional<StoredObject> stored) {
        Optional<PlacementPolicy> policy;
        try {
            policy = stored.flatMap(object -> Overrides.readPolicy(object.content()));
        } catch (DocumentException e) {
            // The scheduler reports the policy.
            markUnknown(placement, FullDesiredState.workloadKey(placement, definitions));
            return;
        }
        if (stored.isPresent() && policy.isEmpty()) {
            return;
        }
        ResourceKey key = FullDesiredState.workloadKey(placement, definitions);
        DesiredObject placed = state.byKey().get(key);
        if (policy.isEmpty()
                || (placed != null && !policy.get().selects(placed.template().content()))) {
            markUnknown(placement, key);
            return;
        }
        placedBy.put(key, policy.get());
        if (policy.get().spec().overrides().stream()
                .anyMatch(rule -> !rule.resourceSelectors().isEmpty())) {
            for (Placement.Dependency dependency : placement.spec().dependencies()) {
                reachedBy
                        .computeIfAbsent(
                                dependency.key(placement.namespace()),
                                _ -> new TreeSet<>(PlacementPolicy.PRECEDENCE.reversed()))
                        .add(policy.get());
            }
        }
    }

    /** The Placement is out of date, and the scheduler is about to replace or delete it. */
    private void markUnknown(Placement placement, ResourceKey key) {
        set(key, _ -> Overrides.UNKNOWN);
        placement
                .spec()
                .dependencies()
                .forEach(dependency ->
                        set(dependency.key(placement.namespace()), _ -> Overrides.UNKNOWN));
    }

    private FullDesiredState result() {
        placedBy.keySet().forEach(key -> set(key, object -> rulesFor(key, object)));
        reachedBy.keySet().forEach(key -> set(key, object -> rulesFor(key, object)));
        if (changed.isEmpty()) {
            return state;
        }
        state.byKey().forEach(changed::putIfAbsent);
        return state.withObjects(changed);
    }

    /** Sets the overrides of an object, unless they are set already. */
    private void set(ResourceKey key, Function<Document, Overrides> overrides) {
        DesiredObject desired = state.byKey().get(key);
        if (desired != null) {
            changed.computeIfAbsent(
                    key, _ -> desired.withOverrides(overrides.apply(desired.template().content())));
        }
    }

    private Overrides rulesFor(ResourceKey key, Document object) {
        PlacementPolicy own = placedBy.get(key);
        List<Overrides> parts = new ArrayList<>();
        for (PlacementPolicy policy : reachedBy.getOrDefault(key, Set.of())) {
            if (own == null || !own.display().equals(policy.display())) {
                parts.add(Overrides.forDependency(policy, object));
            }
        }
        if (own != null) {
            parts.add(Overrides.forPlaced(own, object));
        }
        return new Overrides(parts.stream().flatMap(part -> part.rules().stream()).toList());
    }
}
