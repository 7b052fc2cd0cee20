package dev.portolan.control.placement;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.SizeLimit;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadSet;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Maps each placement key to its template (the manifest that the user applied) and, once a policy selects it, to the parsed {@link Workload}. Not thread-safe.
 */
final class Workloads {
    private final Mirror mirror;
    private final Changes changes;
    private final TreeMap<ResourceKey, ResourceKey> templates = new TreeMap<>();
    private final Map<ResourceKey, Workload> read = new HashMap<>();
    private final Opinions opinions = new Opinions();
    private final Economy economy = new Economy();

    /**
 * The number of parsed workloads at each priority. Lets preemption skip its search if no victim can exist.
 */
    private final TreeMap<Integer, Integer> priorities = new TreeMap<>();

    private final Map<Sets.Name, Integer> gangSizes = new HashMap<>();

    /** A template, the workload parsed from it, and the policy that selects it. */
    record Selected(StoredObject template, Workload workload, PlacementPolicy policy) {}

    Workloads(Mirror mirror, Changes changes) {
        this.mirror = mirror;
        this.changes = changes;
    }

    static ResourceKey placementOf(StoredObject template) {
        return Placement.key(WorkloadReader.ref(template.content()));
    }

    void clear() {
        templates.clear();
        read.clear();
        priorities.clear();
        gangSizes.clear();
        changes.everything();
    }

    /** Remembers a template, or forgets it if it was deleted. */
    void note(StoredObject object) {
        if (!Templates.canBePlaced(object.key())) {
            return;
        }
        if (mirror.get(object.key()).isPresent()) {
            templates.put(placementOf(object), object.key());
        } else {
            templates.remove(placementOf(object), object.key());
        }
    }

    /**
 * Returns the placement keys of all templates, whether or not a policy selects them.
 */
    Set<ResourceKey> placements() {
        return templates.keySet();
    }

    List<ResourceKey> placementsIn(Namespace namespace) {
        return templates
                .tailMap(new ResourceKey(ResourceType.PLACEMENTS, namespace, ""))
                .keySet()
                .stream()
                .takeWhile(key -> key.namespace().equals(namespace))
                .toList();
    }

    /** Returns the number of known workloads in this workload's gang; 0 without a gang. */
    int gangSize(Workload workload) {
        return Sets.nameOf(workload).map(gangSizes::get).orElse(0);
    }

    /** Returns the placements whose workloads depend on an object, or may start to. */
    List<ResourceKey> dependentOn(StoredObject object) {
        List<ResourceKey> dependents = new ArrayList<>();
        read.forEach((placement, workload) -> {
            if (placement.namespace().equals(object.key().namespace())
                    && workload.request().pods() > 0
                    && (workload.dependencies().contains(object.key())
                            || template(placement)
                                    .filter(template ->
                                            WorkloadReader.mayUseImplicitly(
                                                    template.content(), object))
                                    .isPresent())) {
                dependents.add(placement);
            }
        });
        return dependents;
    }

    /** Returns the template to place; empty if it is missing, terminating, or a finished Job. */
    Optional<StoredObject> template(ResourceKey placement) {
        return Optional.ofNullable(templates.get(placement))
                .flatMap(mirror::get)
                .filter(object -> !object.content().has("metadata", "deletionTimestamp"))
                .filter(object -> !JobOutcome.isFinished(object));
    }

    /**
 * Parses a template and caches the result.
 * @throws DocumentException if the template is invalid or exceeds a limit
 */
    Workload read(ResourceKey placement, StoredObject template) {
        Workload workload = economy.inBrief(mirror.reader().read(template.content()));
        if (workload.set().isPresent()
                && !known(placement).flatMap(Sets::nameOf).equals(Sets.nameOf(workload))) {
            SizeLimit.require(
                    WorkloadSet.NAME_ANNOTATION,
                    gangSize(workload) + 1L,
                    WorkloadLimits.MAX_GANG_SIZE,
                    "workloads");
        }
        Workload before = read.put(placement, workload);
        if (!workload.equals(before)) {
            count(before, -1);
            count(workload, 1);
            changes.placement(placement);
        }
        return workload;
    }

    /**
 * Loads a placement's template, and evicts the cached workload if parsing fails.
 */
    void readIfPossible(ResourceKey placement) {
        template(placement)
                .ifPresent(template -> {
                    try {
                        var _ = read(placement, template);
                    } catch (RuntimeException e) {
                        // The scheduling loop reports the cause when it skips the workload.

                        forget(placement);
                    }
                });
    }

    /**
     * Keeps the priority of a set-aside workload known, so that it can be preempted. Returns true
     * if it has just become known.
     */
    boolean readManifestIfUnknown(ResourceKey placement) {
        if (read.containsKey(placement) || mirror.placement(placement).isEmpty()) {
            return false;
        }
        Optional<Workload> manifest = readManifest(placement);
        manifest.ifPresent(workload -> {
            read.put(placement, workload);
            count(workload, 1);
            changes.placement(placement);
        });
        return manifest.isPresent();
    }

    /**
     * Reads a template without its gang and the other objects of its namespace. Returns empty only
     * for a manifest that admission refuses.
     */
    Optional<Workload> readManifest(ResourceKey placement) {
        var reader =
                new WorkloadReader(
                        _ -> List.of(), _ -> Optional.empty(), mirror.reader().priorityClasses());
        try {
            return template(placement)
                    .map(template ->
                            template.content()
                                    .edit(root ->
                                            root.withObject("/metadata/annotations")
                                                    .remove(WorkloadSet.NAME_ANNOTATION)))
                    .map(reader::read);
        } catch (RuntimeException e) {
            // The SetAside event already reports the cause.
            return Optional.empty();
        }
    }

    Opinions opinions() {
        return opinions;
    }

    /**
 * Visits each parsed workload with its placement key.
 */
    void forEach(BiConsumer<ResourceKey, Workload> visitor) {
        read.forEach(visitor);
    }

    Optional<Workload> known(ResourceKey placement) {
        return Optional.ofNullable(read.get(placement));
    }

    /**
 * Returns the labels of a placement's workload, or empty if neither the workload nor its template is cached.
 */
    Optional<Map<String, String>> labels(ResourceKey placement) {
        return known(placement)
                .map(Workload::labels)
                .or(() -> template(placement).map(object -> object.content().labels()));
    }

    /**
 * Returns an empty affinity index for the current policies.
 */
    Neighbourhood neighbourhood() {
        return new Neighbourhood(
                mirror.policies().values(), placement -> labels(placement).orElse(Map.of()));
    }

    void forget(ResourceKey placement) {
        opinions.forget(placement);
        Workload before = read.remove(placement);
        if (before != null) {
            count(before, -1);
            changes.placement(placement);
        }
    }

    private void count(@Nullable Workload workload, int change) {
        if (workload != null) {
            Sets.nameOf(workload)
                    .ifPresent(gang ->
                            gangSizes.merge(
                                    gang,
                                    change,
                                    (count, more) -> count + more == 0 ? null : count + more));
            priorities.merge(
                    workload.priority().value(),
                    change,
                    (count, more) -> count + more == 0 ? null : count + more);
        }
    }

    boolean hasBelow(int priority) {
        return !priorities.isEmpty() && priorities.firstKey() < priority;
    }
}
