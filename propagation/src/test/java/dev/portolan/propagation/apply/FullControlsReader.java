package dev.portolan.propagation.apply;

import com.google.common.base.Suppliers;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;

import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.OnDelete;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.DriftRule;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.policy.PropagationRule;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.JobOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The oracle of {@link PropagationControlsReader} : it reads the whole store. */
public final class FullControlsReader {
    private static final Logger LOG = LoggerFactory.getLogger(FullControlsReader.class);

    private final ResourceStore store;
    private final LoadingCache<StoredObject, Settings> parsed =
            CacheBuilder.newBuilder().weakKeys().build(CacheLoader.from(Settings::of));

    /**
     * The controls that one template or policy sets.
     *
     * @param selectors the selectors of a suspended policy; otherwise empty
     */
    private record Settings(
            boolean suspend,
            Optional<OnDelete> onDelete,
            DriftRule drift,
            boolean startsAfter,
            List<ResourceSelector> selectors) {
        static final Settings NONE =
                new Settings(false, Optional.empty(), DriftRule.CORRECT, false, List.of());

        static Settings of(StoredObject object) {
            Document content = object.content();
            if (POLICY_TYPES.contains(object.key().type())) {
                return ofPolicy(object);
            }
            return new Settings(
                    PropagationAnnotations.isSuspended(content),
                    PropagationAnnotations.onDelete(content),
                    DriftRule.CORRECT,
                    content.has("metadata", "annotations", PropagationAnnotations.START_AFTER),
                    List.of());
        }

        private static Settings ofPolicy(StoredObject policy) {
            try {
                PropagationRule rule = PropagationRule.read(policy.content());
                return new Settings(
                        rule.suspend(),
                        Optional.of(rule.onDelete()).filter(OnDelete.Keep::equals),
                        rule.drift(),
                        false,
                        rule.suspend()
                                ? List.of(
                                        policy.content()
                                                .read(
                                                        ResourceSelector[].class,
                                                        "spec",
                                                        "resourceSelectors"))
                                : List.of());
            } catch (DocumentException e) {
                // The policy may ask for anything, so the choice that changes nothing applies.
                LOG.warn(
                        "event=object-unreadable object=\"{}\" reason=\"{}\"",
                        policy.key(),
                        e.getMessage());
                return new Settings(
                        true, Optional.of(OnDelete.Keep), DriftRule.CORRECT, false, List.of());
            }
        }

        boolean keeps() {
            return onDelete.equals(Optional.of(OnDelete.Keep));
        }
    }

    private static final List<ResourceType> POLICY_TYPES =
            List.of(ResourceType.PLACEMENT_POLICIES, ResourceType.CLUSTER_PLACEMENT_POLICIES);

    public FullControlsReader(ResourceStore store) {
        this.store = store;
    }

    /**
     * @param placements the Placements, by the key of the placed object
     */
    public PropagationControls read(
            Map<ResourceKey, Placement> placements,
            FullDesiredState desired,
            Stream<MemberCluster> members) {
        Map<ResourceKey, Settings> policies = new HashMap<>();
        for (ResourceType type : POLICY_TYPES) {
            store.list(type, Namespace.NONE, ReadConsistency.LOCAL)
                    .items()
                    .forEach(policy -> policies.put(policy.key(), parsed.getUnchecked(policy)));
        }
        Set<ResourceKey> awaitingStart = new HashSet<>();
        Set<ResourceKey> controlled = new HashSet<>();
        desired.byKey()
                .forEach((key, object) -> {
                    Settings own = parsed.getUnchecked(object.template());
                    Placement placement = placements.get(key);
                    if (own.startsAfter() && placement != null && !hasStarted(placement)) {
                        awaitingStart.add(key);
                    }
                    if (own.suspend() || own.onDelete().isPresent() || object.isProtected()) {
                        controlled.add(key);
                    }
                });

        Supplier<Set<ResourceKey>> placed =
                Suppliers.memoize(() -> placedObjects(placements, policies.keySet(), desired));
        Map<Namespace, List<Map.Entry<ResourceKey, Settings>>> suspendedPolicies =
                policies.entrySet().stream()
                        .filter(policy -> policy.getValue().suspend())
                        .collect(Collectors.groupingBy(policy -> policy.getKey().namespace()));
        return new PropagationControls(
                uses(placements, controlled),
                awaitingStart,
                members.filter(member -> member.spec().suspend())
                        .map(MemberCluster::name)
                        .collect(Collectors.toSet()),
                (key, copy) -> unplacedSuspension(key, copy, suspendedPolicies),
                key ->
                        isBeingDeleted(key.namespace())
                                || !(placed.get().contains(key)
                                        || stored(key).filter(JobOutcome::isFinished).isPresent()));
    }

    private static boolean hasStarted(Placement placement) {
        return placement.status().conditions().stream()
                .anyMatch(condition ->
                        condition.type().equals(Placement.STARTED) && condition.isTrue());
    }

    private Map<ResourceKey, List<PropagationControls.Use>> uses(
            Map<ResourceKey, Placement> current, Set<ResourceKey> controlled) {
        Map<ResourceKey, Placement> all = new TreeMap<>(current);

        Set<ResourceKey> affected = new HashSet<>(controlled);
        all.forEach((workload, placement) -> {
            placement
                    .objects(workload)
                    .filter(key -> use(key, workload, placement).keptFor().isPresent())
                    .forEach(affected::add);
            if (controlled.contains(workload)
                    || (placement.policyKey().flatMap(this::stored).isPresent()
                            && !policySettings(placement).equals(Settings.NONE))) {
                placement.objects(workload).forEach(affected::add);
            }
        });
        Map<ResourceKey, List<PropagationControls.Use>> uses = new HashMap<>();
        all.forEach((workload, placement) ->
                placement
                        .objects(workload)
                        .filter(affected::contains)
                        .forEach(key ->
                                uses.computeIfAbsent(key, _ -> new ArrayList<>())
                                        .add(use(key, workload, placement))));
        return uses;
    }

    /** Of a deleted template or policy, only the wish to keep the copies counts. */
    private PropagationControls.Use use(
            ResourceKey key, ResourceKey workload, Placement placement) {
        Settings own = settings(key);
        Settings template = settings(workload);
        Settings policy = policySettings(placement);
        Optional<String> suspendedBy = Optional.empty();
        if (template.suspend()) {
            suspendedBy = Optional.of(PropagationControls.ANNOTATION_SOURCE);
        } else if (policy.suspend()) {
            suspendedBy = Optional.of(placement.spec().policy());
        }
        boolean inheritsKeep =
                own.onDelete().isEmpty()
                        && (template.onDelete().isPresent() ? template : policy).keeps();
        return new PropagationControls.Use(
                workload,
                placement.spec().clusters().stream()
                        .map(ClusterReplicas::cluster)
                        .collect(Collectors.toUnmodifiableSet()),
                PlacePermission.EVERYWHERE,
                suspendedBy,
                own.suspend(),
                own.keeps() ? Optional.of(key) : Optional.of(workload).filter(_ -> inheritsKeep),
                policy.drift());
    }

    private Optional<String> unplacedSuspension(
            ResourceKey key,
            Document copy,
            Map<Namespace, List<Map.Entry<ResourceKey, Settings>>> suspendedPolicies) {
        if (settings(key).suspend()) {
            return Optional.of(PropagationControls.ANNOTATION_SOURCE);
        }
        return Stream.of(key.namespace(), Namespace.NONE)
                .flatMap(namespace -> suspendedPolicies.getOrDefault(namespace, List.of()).stream())
                .filter(policy ->
                        policy.getValue().selectors().stream()
                                .anyMatch(selector -> selector.matches(copy)))
                .map(Map.Entry::getKey)
                .min(Comparator.naturalOrder())
                .map(policy -> PlacementPolicy.display(policy.namespace(), policy.name()));
    }

    /** Returns the objects of the Placements whose template and policy both exist. */
    private static Set<ResourceKey> placedObjects(
            Map<ResourceKey, Placement> placements,
            Set<ResourceKey> policies,
            FullDesiredState desired) {
        Set<ResourceKey> placed = new HashSet<>();
        placements.forEach((workload, placement) -> {
            if (placement.policyKey().filter(policies::contains).isPresent()
                    && desired.templateExists().test(workload)) {
                placement.objects(workload).forEach(placed::add);
            }
        });
        return placed;
    }

    private boolean isBeingDeleted(Namespace namespace) {
        return stored(ResourceKey.of(ResourceType.NAMESPACES, namespace.name()))
                .filter(object -> object.content().has("metadata", "deletionTimestamp"))
                .isPresent();
    }

    private Settings policySettings(Placement placement) {
        return placement.policyKey().map(this::settings).orElse(Settings.NONE);
    }

    private Settings settings(ResourceKey key) {
        return stored(key)
                .map(parsed::getUnchecked)
                .or(() ->
                        Removal.find(TemplateRef.named(key), this::stored)
                                .map(last ->
                                        new Settings(
                                                false,
                                                last.onDelete(),
                                                DriftRule.CORRECT,
                                                false,
                                                List.of())))
                .orElse(Settings.NONE);
    }

    private Optional<StoredObject> stored(ResourceKey key) {
        return store.get(key, ReadConsistency.LOCAL);
    }
}
