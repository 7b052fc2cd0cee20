package dev.portolan.scheduler.loop.cache;

import com.google.common.collect.BoundType;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultiset;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.SizeLimit;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.template.PlaceableObjects;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.Priority;
import dev.portolan.model.workload.ReleaseDefinitions;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadGang;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.loop.policy.WorkloadAffinityIndex;
import dev.portolan.scheduler.loop.workload.PodTemplate;
import dev.portolan.scheduler.loop.workload.WorkloadLimits;
import dev.portolan.scheduler.loop.workload.WorkloadReader;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Maps each placement key to its template (the manifest that the user applied) and, once a policy
 * selects it, to the parsed {@link Workload}. Not thread-safe.
 */
public final class WorkloadCache {
    private final ClusterCache cache;
    private final ChangeTracker changes;
    private final TreeMap<ResourceKey, ResourceKey> templateKeys = new TreeMap<>();
    private final Map<ResourceKey, Workload> parsed = new HashMap<>();
    private final Set<ResourceKey> patched = new HashSet<>();
    private final PluginResponseCache pluginResponses = new PluginResponseCache();
    private final ModelInterner interner = new ModelInterner();

    /** The priorities of the workloads that have pods. */
    private final TreeMultiset<Integer> priorities = TreeMultiset.create();

    /** By placement key, the templates that an older one of another API group keeps from it. */
    private final SetMultimap<ResourceKey, ResourceKey> namesakes =
            MultimapBuilder.hashKeys().treeSetValues().build();

    private final SetMultimap<GangScheduling.GangKey, ResourceKey> gangMembers =
            MultimapBuilder.hashKeys().treeSetValues().build();

    /** A template, the workload parsed from it, and the policy that selects it. */
    public record SelectedWorkload(
            StoredObject template, Workload workload, PlacementPolicy policy) {
        /** Returns true for a CronJob or a suspended Job, for which nothing has to make room. */
        public boolean isIdle() {
            return workload.ref().isCronJob()
                    || (workload.runsOnce()
                            && template.content().at("spec", "suspend").asBoolean());
        }
    }

    public WorkloadCache(ClusterCache cache, ChangeTracker changes) {
        this.cache = cache;
        this.changes = changes;
    }

    public static ResourceKey placementKeyOf(StoredObject template) {
        return Placement.key(WorkloadRef.of(template.content()));
    }

    public void clear() {
        templateKeys.clear();
        parsed.clear();
        patched.clear();
        priorities.clear();
        namesakes.clear();
        gangMembers.clear();
        changes.invalidateAll();
    }

    /** Remembers a template, or forgets it if it was deleted. */
    public void trackTemplate(StoredObject object) {
        if (!PlaceableObjects.canBePlaced(object.key())) {
            return;
        }
        ResourceKey placement = placementKeyOf(object);
        Set<ResourceKey> claimants = new TreeSet<>(namesakes.removeAll(placement));
        claimants.add(object.key());
        Optional.ofNullable(templateKeys.remove(placement)).ifPresent(claimants::add);
        claimants.stream()
                .flatMap(key -> cache.get(key).stream())
                .filter(PlaceableObjects::isTemplate)
                .sorted(Comparator.comparing(StoredObject::created))
                .forEachOrdered(template -> {
                    if (templateKeys.putIfAbsent(placement, template.key()) != null) {
                        namesakes.put(placement, template.key());
                    }
                });
    }

    /**
     * Returns the newer templates with the name and kind of a placement's own. Admission refuses
     * them, unless they are created at the same moment.
     */
    public List<StoredObject> namesakes(ResourceKey placement) {
        return namesakes.get(placement).stream().flatMap(key -> cache.get(key).stream()).toList();
    }

    /** Returns the placement keys of all templates, whether or not a policy selects them. */
    public Set<ResourceKey> placementKeys() {
        return templateKeys.keySet();
    }

    /** Returns a cursor over the {@link #placementKeys}, which stays valid while they change. */
    public Iterator<ResourceKey> walkPlacementKeys() {
        ResourceKey start = ResourceKey.of(ResourceType.PLACEMENTS, "");
        return Stream.iterate(
                        templateKeys.higherKey(start), Objects::nonNull, templateKeys::higherKey)
                .iterator();
    }

    public List<ResourceKey> placementKeysIn(Namespace namespace) {
        return templateKeys
                .tailMap(new ResourceKey(ResourceType.PLACEMENTS, namespace, ""))
                .keySet()
                .stream()
                .takeWhile(key -> key.namespace().equals(namespace))
                .toList();
    }

    /** Returns the number of known workloads in this workload's gang; 0 without a gang. */
    public int gangSize(Workload workload) {
        return GangScheduling.keyOf(workload).map(gang -> gangMembers.get(gang).size()).orElse(0);
    }

    /** Returns the placements whose workloads depend on an object, or may start to. */
    public List<ResourceKey> dependentsOf(StoredObject object) {
        return placementKeysIn(object.key().namespace()).stream()
                .filter(placement -> dependsOn(placement, object))
                .toList();
    }

    private boolean dependsOn(ResourceKey placement, StoredObject object) {
        Workload workload = parsed.get(placement);
        return workload != null
                && workload.request().pods() > 0
                && (workload.dependencies().contains(object.key())
                        || mayBePatched(placement)
                        || template(placement)
                                .filter(template ->
                                        WorkloadReader.mayUseImplicitly(template.content(), object))
                                .isPresent());
    }

    /**
     * Returns true if overrides may change what a workload's pods need, as of its last decision.
     */
    public boolean mayBePatched(ResourceKey placement) {
        return patched.contains(placement);
    }

    /** Returns the template to place; empty if it is missing, terminating, or a finished Job. */
    public Optional<StoredObject> template(ResourceKey placement) {
        return Optional.ofNullable(templateKeys.get(placement))
                .flatMap(cache::get)
                .filter(object -> !ObjectFields.isTerminating(object.content()))
                .filter(object -> !JobOutcome.isFinished(object));
    }

    /**
     * Parses a template and caches the result.
     *
     * @throws DocumentException if the template is invalid or exceeds a limit
     */
    public Workload load(ResourceKey placement, StoredObject template) {
        Workload workload = interner.compact(read(template.content()));
        if (workload.request().pods() == 0
                && ResourceType.groupOf(workload.ref().apiVersion()).contains(".")
                && cache.placement(placement)
                        .filter(placed -> placed.spec().request().pods() > 0)
                        .isPresent()) {
            throw new DocumentException(
                    "kind",
                    "it was placed as a workload, but its ResourceInterpreter is gone; apply that"
                            + " again, or delete the Placement");
        }
        if (workload.replicas() == 1
                && cache.placement(placement)
                                .flatMap(placed -> placed.spec().templateReplicas())
                                .orElse(0)
                        > 1
                && cache.workloadReader()
                        .customKind(template.content())
                        .flatMap(CustomKind::interpreter)
                        .filter(interpreter ->
                                interpreter.replicas(template.content()).isMissingNode())
                        .isPresent()) {
            throw new DocumentException(
                    "spec",
                    "it was placed with several replicas, but its ResourceInterpreter finds no"
                        + " count; correct replicasPath, set the count, or delete the Placement");
        }
        if (workload.gang().isPresent()
                && !get(placement)
                        .flatMap(GangScheduling::keyOf)
                        .equals(GangScheduling.keyOf(workload))) {
            SizeLimit.require(
                    WorkloadGang.NAME_ANNOTATION,
                    gangSize(workload) + 1L,
                    WorkloadLimits.MAX_GANG_SIZE,
                    "workloads");
        }
        if (workload.request().pods() > 0
                && cache.overridesOf(template.content()).mayChangeScheduling(template.content())) {
            patched.add(placement);
        } else {
            patched.remove(placement);
        }
        Workload previous = parsed.put(placement, workload);
        if (!workload.equals(previous)) {
            unindex(placement, previous);
            index(placement, workload);
            changes.invalidatePlacement(placement);
        }
        return workload;
    }

    private Workload read(Document template) {
        Workload workload = cache.workloadReader().read(template);
        List<ResourceKey> definitions =
                ReleaseDefinitions.following(
                        template,
                        () -> cache.list(ResourceType.CUSTOM_RESOURCE_DEFINITIONS, Namespace.NONE));
        return definitions.isEmpty() ? workload : workload.withDependencies(definitions);
    }

    /** Loads a placement's template, and evicts the cached workload if parsing fails. */
    public void tryLoad(ResourceKey placement) {
        template(placement)
                .ifPresent(template -> {
                    try {
                        var _ = load(placement, template);
                    } catch (RuntimeException e) {
                        // The scheduling loop reports the cause when it skips the workload.

                        forget(placement);
                    }
                });
    }

    /**
     * Caches a reduced form of a placed workload that the loop skips as invalid or oversized (set
     * aside). Preemption needs its priority to choose it as a victim. Returns true if the workload
     * was added.
     */
    public boolean readManifestIfUnknown(ResourceKey placement) {
        if (parsed.containsKey(placement) || cache.placement(placement).isEmpty()) {
            return false;
        }
        Optional<Workload> manifest = readManifest(placement);
        manifest.ifPresent(workload -> {
            parsed.put(placement, workload);
            index(placement, workload);
            changes.invalidatePlacement(placement);
        });
        return manifest.isPresent();
    }

    /**
     * Reads a template without its gang and the other objects of its namespace, either of which can
     * push a valid manifest over a limit. Returns empty if there is no template, or if admission
     * would refuse it.
     */
    public Optional<Workload> readManifest(ResourceKey placement) {
        var reader = cache.workloadReader().manifestOnly();
        try {
            return template(placement)
                    .map(template ->
                            template.content()
                                    .edit(root ->
                                            root.withObject("/metadata/annotations")
                                                    .remove(WorkloadGang.NAME_ANNOTATION)))
                    .map(reader::read);
        } catch (RuntimeException e) {
            // The SetAside event already reports the cause.
            return Optional.empty();
        }
    }

    public PluginResponseCache pluginResponses() {
        return pluginResponses;
    }

    /** Returns a live view of the placement keys of a gang's parsed workloads. */
    Set<ResourceKey> membersOf(GangScheduling.GangKey gang) {
        return gangMembers.get(gang);
    }

    public Optional<Workload> get(ResourceKey placement) {
        return Optional.ofNullable(parsed.get(placement));
    }

    /**
     * Returns the labels of a placement's workload, or empty if neither the workload nor its
     * template is cached.
     */
    public Optional<Map<String, String>> labels(ResourceKey placement) {
        return get(placement)
                .map(Workload::labels)
                .or(() -> template(placement).map(object -> object.content().labels()));
    }

    /** Returns an empty affinity index for the current policies. */
    public WorkloadAffinityIndex newAffinityIndex() {
        return new WorkloadAffinityIndex(
                cache.policies().values(), placement -> labels(placement).orElse(Map.of()));
    }

    public void forget(ResourceKey placement) {
        pluginResponses.forget(placement);
        patched.remove(placement);
        Workload previous = parsed.remove(placement);
        if (previous != null) {
            unindex(placement, previous);
            changes.invalidatePlacement(placement);
        }
    }

    private void index(ResourceKey placement, Workload workload) {
        GangScheduling.keyOf(workload).ifPresent(gang -> gangMembers.put(gang, placement));
        if (workload.request().pods() > 0) {
            priorities.add(workload.priority().value());
        }
    }

    private void unindex(ResourceKey placement, @Nullable Workload workload) {
        if (workload != null) {
            GangScheduling.keyOf(workload).ifPresent(gang -> gangMembers.remove(gang, placement));
            if (workload.request().pods() > 0) {
                priorities.remove(workload.priority().value());
            }
        }
    }

    /** Returns the number of workloads that have pods of a lower priority. */
    public int countBelow(int priority) {
        return priorities.headMultiset(priority, BoundType.OPEN).size();
    }

    /**
     * Returns true if a template names a PriorityClass that is gone, so that its priority is
     * unknown.
     */
    public boolean lacksPriorityClass(Document template) {
        String name =
                ObjectFields.tryRead(template, cache.workloadReader()::pods)
                        .map(PodTemplate::priorityClass)
                        .orElse("");
        return !name.isEmpty()
                && cache.get(ResourceKey.of(ResourceType.PRIORITY_CLASSES, name)).isEmpty()
                && Priority.builtIn(name).equals(Priority.NORMAL);
    }
}
