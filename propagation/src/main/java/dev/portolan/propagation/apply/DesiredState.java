package dev.portolan.propagation.apply;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.collection.PersistentIndex;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ExpressionCostException;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.OrphanFinalizer;
import dev.portolan.model.workload.WorkloadRef;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The objects that all member clusters should have according to the current Placements. A Placement
 * is the scheduler's decision for one template, an object stored in the control cluster; it assigns
 * each member a share of the replicas. Immutable; versions share structure.
 *
 * @param byKey the placed templates and their dependencies, such as mounted ConfigMaps
 * @param byMember the keys of the objects that go to each member
 * @param templates looks up any stored object, placed or not
 * @param holds the namespaces in which applies or deletes are suspended
 * @param customKinds the kinds that applied CustomResourceDefinitions define
 */
public record DesiredState(
        PersistentMap<ResourceKey, DesiredObject> byKey,
        PersistentIndex<ClusterName, ResourceKey> byMember,
        Function<ResourceKey, Optional<StoredObject>> templates,
        NamespaceHolds holds,
        PersistentMap<ResourceType, CustomKind> customKinds) {
    static final List<String> SPEC_REPLICAS = List.of("spec", "replicas");

    public static final DesiredState EMPTY =
            new DesiredState(
                    PersistentMap.empty(),
                    PersistentIndex.empty(),
                    _ -> Optional.empty(),
                    NamespaceHolds.NONE,
                    PersistentMap.empty());

    /** Returns a version in which an object is replaced, added or removed. */
    public DesiredState updated(ResourceKey key, Optional<DesiredObject> desired) {
        Set<ClusterName> after = desired.map(object -> object.shares().keySet()).orElse(Set.of());
        return new DesiredState(
                byKey.updated(key, desired),
                byMember.moved(key, membersOf(key), after),
                templates,
                holds,
                customKinds);
    }

    public DesiredState over(
            Function<ResourceKey, Optional<StoredObject>> newTemplates, NamespaceHolds newHolds) {
        return new DesiredState(byKey, byMember, newTemplates, newHolds, customKinds);
    }

    /** Returns a version in which a custom kind is replaced, added or removed. */
    public DesiredState withKind(ResourceType type, Optional<CustomKind> kind) {
        return new DesiredState(byKey, byMember, templates, holds, customKinds.updated(type, kind));
    }

    /** Returns the field names that lead to the replica count in the objects of a type. */
    public List<String> replicasPath(ResourceType type) {
        return customKinds
                .find(type)
                .map(CustomKind::replicasPath)
                .filter(path -> !path.isEmpty())
                .orElse(SPEC_REPLICAS);
    }

    /** Returns true if a template or a copy has other fields than its kind's storage version. */
    public boolean needsConversion(ResourceType type, Document object) {
        return customKinds.find(type).filter(kind -> kind.needsConversion(object)).isPresent();
    }

    /** Returns true if a template exists, unless it only waits for the deletion of its copies. */
    public boolean templateExists(ResourceKey key) {
        return templates.apply(key).isPresent() && !orphansPods(key);
    }

    /** Returns true if the pods of a deleted template's copies must stay. */
    public boolean orphansPods(ResourceKey key) {
        return templates.apply(key).filter(OrphanFinalizer::isPending).isPresent();
    }

    /** Returns the members to which an object goes. */
    public Set<ClusterName> membersOf(ResourceKey key) {
        return byKey.find(key).map(desired -> desired.shares().keySet()).orElse(Set.of());
    }

    /**
     * Returns true if a member may have pods of a placed workload that no copy accounts for: a
     * decision has given it or a predecessor to the member, its policy selects it, or the state may
     * have been lost.
     */
    public boolean mayHaveRunIn(ResourceKey key, ClusterName member) {
        return membersOf(key).contains(member)
                || control().isStale()
                || hadPredecessorIn(key, member)
                || byKey.find(key)
                        .flatMap(desired ->
                                templates.apply(Placement.key(WorkloadRef.of(desired.template()))))
                        .flatMap(stored -> ObjectFields.tryRead(stored.content(), Placement::read))
                        .filter(placement ->
                                placement.status().decidedClusters().anyMatch(member::equals)
                                        || isSelected(member, placement))
                        .isPresent();
    }

    /** Returns true if a member may still have pods of a deleted workload of this name. */
    public boolean hadPredecessorIn(ResourceKey key, ClusterName member) {
        return Removal.find(TemplateRef.named(key), templates)
                .filter(removal -> removal.podsIn().contains(member))
                .isPresent();
    }

    private boolean isSelected(ClusterName member, Placement placement) {
        try {
            return placement
                    .policyKey()
                    .flatMap(templates)
                    .flatMap(
                            policy -> ObjectFields.tryRead(policy.content(), PlacementPolicy::read))
                    .flatMap(policy ->
                            templates
                                    .apply(MemberCluster.key(member))
                                    .flatMap(stored ->
                                            ObjectFields.tryRead(
                                                    stored.content(), MemberCluster::read))
                                    .map(policy.spec()::allows))
                    .orElse(false);
        } catch (ExpressionCostException _) {
            return false; // The scheduler does not use such a member either.
        }
    }

    /** Returns the Namespace and the CustomResourceDefinition that an object may need. */
    public static List<ResourceKey> prerequisitesOf(ResourceKey key) {
        return List.of(
                ResourceKey.of(ResourceType.NAMESPACES, key.namespace().name()),
                CustomKind.definitionKey(key.type()));
    }

    /**
     * Returns true for the Namespace or the CustomResourceDefinition of an object that goes to the
     * member.
     */
    public boolean isPrerequisite(ResourceKey key, ClusterName member) {
        if (key.type().equals(ResourceType.NAMESPACES)) {
            return !key.name().isEmpty()
                    && ResourceRanges.hasNamespace(byMember.get(member), Namespace.of(key.name()));
        }
        return key.type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)
                && ResourceRanges.hasType(byMember.get(member), ResourceType.parse(key.name()));
    }

    /**
     * Returns the types of all placed objects and their definitions. A member may hold leftovers of
     * any of them.
     */
    public Set<ResourceType> types() {
        Set<ResourceType> types = new HashSet<>(ResourceRanges.types(byKey.keySet()));
        if (types.stream().map(CustomKind::definitionKey).anyMatch(this::templateExists)) {
            types.add(ResourceType.CUSTOM_RESOURCE_DEFINITIONS);
        }
        return types;
    }

    /** Returns the state of the pause, as of these templates. */
    public ControlState control() {
        return ControlState.of(templates.apply(ControlState.KEY));
    }
}
