package dev.portolan.propagation.desired;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentIndex;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.HelmMetadata;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.ReservationAnnotation;
import dev.portolan.propagation.apply.ControlSettings;
import dev.portolan.propagation.apply.PlacedWorkload;
import dev.portolan.propagation.apply.VolumeProtection;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parsed Placements, and the objects that each refers to. It maps a change in the store to the
 * objects whose desired state may change. Not thread-safe.
 */
final class PlacementIndex {

    private PersistentMap<ResourceKey, PlacedWorkload> current = PersistentMap.empty();

    private final Map<ResourceKey, Known> known = new HashMap<>();

    private PersistentIndex<ResourceKey, ResourceKey> users = PersistentIndex.empty();
    private final SetMultimap<ResourceKey, ResourceKey> byPolicy = HashMultimap.create();
    private final Set<ResourceKey> unreadable = new HashSet<>();

    /**
     * @param references the placed object, its dependencies, and the claims that it mounts
     */
    private record Known(PlacedWorkload placed, Set<ResourceKey> references, Influence influence) {}

    /**
     * All of a Placement and its template that the desired state of a dependency reads. While it
     * stays the same, an edit of a workload costs nothing for a ConfigMap that thousands share.
     */
    private record Influence(
            String policy,
            List<ClusterName> members,
            List<Placement.Dependency> dependencies,
            Optional<TemplateTraits> template) {}

    private record TemplateTraits(
            String apiVersion,
            Map<String, String> labels,
            Optional<HelmMetadata.ReleaseRef> release,
            ControlSettings settings,
            boolean isReservation) {}

    /** The objects and the Placements that a change may affect. */
    record Outdated(Set<ResourceKey> objects, Set<ResourceKey> placements) {
        Outdated() {
            this(new HashSet<>(), new HashSet<>());
        }
    }

    PersistentMap<ResourceKey, PlacedWorkload> current() {
        return current;
    }

    PersistentIndex<ResourceKey, ResourceKey> users() {
        return users;
    }

    /** Returns the keys of the Placements that cannot be parsed. */
    Set<ResourceKey> unreadable() {
        return unreadable;
    }

    /** Returns the Placements that refer to an object. */
    List<PlacedWorkload> usersOf(ResourceKey key) {
        return users.get(key).stream().map(known::get).map(Known::placed).toList();
    }

    /**
     * Follows a change of the store.
     *
     * @param definitions returns the CustomResourceDefinitions of an API group
     */
    void update(
            Set<ResourceKey> changed,
            PersistentMap<ResourceKey, StoredObject> objects,
            Function<String, List<Document>> definitions,
            Outdated outdated) {
        Set<ResourceKey> placements = new HashSet<>();
        for (ResourceKey key : changed) {
            if (key.type().equals(ResourceType.PLACEMENTS)) {
                placements.add(key);
            }
            byPolicy.get(key).forEach(placement -> markAll(placement, outdated));
            for (ResourceKey placement : placing(key)) {
                placements.add(placement);
                if (!objects.containsKey(key)) {
                    // The settings of a deleted template may have changed.
                    markAll(placement, outdated);
                }
            }
        }
        for (ResourceKey key : placements) {
            Optional<Placement> parsed =
                    objects.find(key)
                            .flatMap(object -> StoredObjects.parse(object, Placement::read));
            if (objects.containsKey(key) && parsed.isEmpty()) {
                unreadable.add(key);
            } else {
                unreadable.remove(key);
            }
            Optional<Known> next =
                    parsed.map(placement -> {
                        String group =
                                ResourceType.groupOf(placement.spec().workload().apiVersion());
                        var placed = PlacedWorkload.of(placement, definitions.apply(group));
                        return describe(placed, objects);
                    });
            replace(key, next, outdated);
        }
    }

    /** Returns the keys of the Placements whose objects belong to an API group. */
    List<ResourceKey> inGroup(String group) {
        return known.entrySet().stream()
                .filter(entry -> entry.getValue().placed().workload().type().group().equals(group))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Marks all objects of a Placement, or of the Placements of a workload. */
    void markAll(ResourceKey placementOrWorkload, Outdated outdated) {
        for (ResourceKey placement :
                known.containsKey(placementOrWorkload)
                        ? List.of(placementOrWorkload)
                        : placing(placementOrWorkload)) {
            outdated.placements().add(placement);
            outdated.objects().addAll(Objects.requireNonNull(known.get(placement)).references());
        }
    }

    private List<ResourceKey> placing(ResourceKey workload) {
        return users.get(workload).stream()
                .filter(placement ->
                        Objects.requireNonNull(known.get(placement))
                                .placed()
                                .workload()
                                .equals(workload))
                .toList();
    }

    private static Known describe(
            PlacedWorkload placed, PersistentMap<ResourceKey, StoredObject> objects) {

        Optional<StoredObject> template = objects.find(placed.workload());
        Set<ResourceKey> references =
                Stream.concat(
                                placed.objects(),
                                template.stream()
                                        .flatMap(
                                                found -> VolumeProtection.claimsOf(found).stream()))
                        .collect(Collectors.toSet());
        Placement.Spec spec = placed.placement().spec();
        Optional<TemplateTraits> traits =
                template.flatMap(found -> StoredObjects.parse(found, _ -> traitsOf(found)));
        return new Known(
                placed,
                ImmutableCopy.of(references),
                new Influence(spec.policy(), placed.members(), spec.dependencies(), traits));
    }

    private static TemplateTraits traitsOf(StoredObject template) {
        Document content = template.content();
        return new TemplateTraits(
                content.apiVersion(),
                content.labels(),
                HelmMetadata.releaseOf(content),
                ControlSettings.of(template),
                ReservationAnnotation.expiry(content).isPresent());
    }

    private void replace(ResourceKey key, Optional<Known> next, Outdated outdated) {
        Optional<Known> before = Optional.ofNullable(known.get(key));
        known.compute(key, (_, _) -> next.orElse(null));
        current = current.updated(key, next.map(Known::placed));
        outdated.placements().add(key);
        next.ifPresent(entry -> outdated.objects().add(entry.placed().workload()));
        if (!before.map(Known::influence).equals(next.map(Known::influence))
                || !before.map(Known::references).equals(next.map(Known::references))) {
            before.ifPresent(entry -> link(key, entry, false, outdated));
            next.ifPresent(entry -> link(key, entry, true, outdated));
        }
    }

    private void link(ResourceKey placement, Known entry, boolean present, Outdated outdated) {
        entry.references().forEach(key -> users = users.updated(key, placement, present));
        outdated.objects().addAll(entry.references());
        entry.placed()
                .placement()
                .policyKey()
                .map(byPolicy::get)
                .ifPresent(placements -> {
                    if (present) {
                        placements.add(placement);
                    } else {
                        placements.remove(placement);
                    }
                });
    }
}
