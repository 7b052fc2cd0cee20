package dev.portolan.propagation.pause;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.control.TemplateWriter;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.StatefulSetOrdinals;
import dev.portolan.model.workload.WorkloadInterpreter;
import dev.portolan.propagation.apply.ManifestCache;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;

import java.util.Collections;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Makes templates of the copies that {@link ControlState.Spec#takeOver} selects: those without a
 * template, and those that are newer than a stale state. It needs no pause, and changes nothing in
 * a member.
 */
public record TakeOverReconciler(
        LeaderContext leader, MemberPort members, LeaseSightings sightings, TemplateWriter writer)
        implements Reconciler<ResourceKey> {
    private static final String NAME_IT = "; name it to take it over anyway";

    @Override
    public List<ResourceStore.Subscription> subscribe(Consumer<ResourceKey> enqueue) {
        return List.of(leader.feed().subscribe(ControlState.KEY, enqueue));
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        return leader.withSnapshot(this::takeOverRequested);
    }

    private ReconcileResult takeOverRequested(FederationSnapshot snapshot) {
        List<String> requested = ControlState.in(leader.store()).spec().takeOver();
        if (requested.isEmpty()) {
            return ReconcileResult.DONE;
        }
        List<MemberView> views =
                snapshot.members().keySet().stream().map(leader.views()::view).toList();
        // A count of replicas needs the copies of all members that answer.
        if (views.stream()
                .anyMatch(
                        view -> !isListed(view, snapshot) && view.health().ready().orElse(true))) {
            return ReconcileResult.after(leader.options().probeInterval());
        }
        Set<String> names = Set.copyOf(requested);
        TreeMap<String, String> refusals =
                new TreeMap<>(Maps.toMap(names, _ -> "has no copy in a member that answers"));
        refusals.remove(ControlState.ALL);
        // Claims and configuration sort before the workloads that need them.
        Set<ResourceKey> keys = new TreeSet<>();
        views.forEach(view -> keys.addAll(view.managedObjects().keySet()));
        for (ResourceKey key : keys) {
            if (names.contains(ControlState.ALL) || names.contains(key.toString())) {
                refusals.remove(key.toString());
                takeOver(key, names.contains(key.toString()), views, snapshot)
                        .filter(_ -> refusals.size() < ResumePreview.MAX_LISTED)
                        .ifPresent(reason ->
                                refusals.put(key.toString(), MessageText.abbreviate(reason)));
            }
        }
        Optional<StoredObject> stored = find(ControlState.KEY);
        ControlState control = ControlState.of(stored);
        List<String> later =
                control.spec().takeOver().stream().filter(name -> !names.contains(name)).toList();
        // A resume in the same request would come before the scheduler has seen the templates.
        var done =
                new ControlState(
                        control.spec().withTakeOver(later).withPaused(control.isPaused()),
                        control.status().withNotTakenOver(refusals));
        return ReconcileResult.write(List.of(done.replacing(stored, leader.clock().instant())));
    }

    /** A member counts as observed before the lists of these types have arrived. */
    static boolean isListed(MemberView view, FederationSnapshot snapshot) {
        Set<ResourceType> answered =
                Sets.union(view.facts().syncedTypes(), view.facts().unwatchableTypes().keySet());
        return answered.containsAll(snapshot.intents().types())
                && answered.containsAll(Placement.CONFIGURATION_TYPES)
                && answered.contains(ResourceType.VOLUME_CLAIMS);
    }

    /** Returns the reason if an object should be taken over, and cannot be. */
    private Optional<String> takeOver(
            ResourceKey key, boolean isNamed, List<MemberView> views, FederationSnapshot snapshot) {
        Map<ClusterName, Document> copies = new TreeMap<>();
        views.forEach(view ->
                Optional.ofNullable(view.managedObjects().get(key))
                        .filter(copy -> isCandidate(key, copy))
                        .ifPresent(copy -> copies.put(view.member(), copy)));
        boolean isNew = find(key).isEmpty();
        Map<ClusterName, Document> newer =
                Maps.filterValues(
                        copies,
                        copy -> isNew || CopyTemplate.isNewer(copy, snapshot.intents().control()));
        if (newer.isEmpty() || ManagedMetadata.isShared(key)) {
            return Optional.empty();
        }
        Optional<String> refusal =
                CopyTemplate.reasonToRefuse(key)
                        .or(() ->
                                find(key)
                                        .map(StoredObject::content)
                                        .flatMap(CopyTemplate::reasonToRefuse));
        if (refusal.isPresent()) {
            return refusal;
        }
        if (!isNew && !isNamed) {
            Set<ClusterName> placed = snapshot.intents().membersOf(key);
            boolean countsReplicas = !Collections.disjoint(newer.keySet(), placed);
            for (ClusterName member : Sets.difference(copies.keySet(), placed)) {
                Document copy = Objects.requireNonNull(copies.get(member));
                if ((newer.containsKey(member) && !matchesTemplate(key, copy, member, snapshot))
                        || (countsReplicas && ManagedMetadata.share(copy).orElse(0) > 0)) {
                    return Optional.of(
                            "has a copy in " + member + ", where it is not placed" + NAME_IT);
                }
            }
            copies.keySet().retainAll(placed);
            if (!countsReplicas) {
                return Optional.empty();
            }
        }
        boolean isOnlyVersion = isNew && copies.size() == 1;
        Comparator<Document> byRevision =
                Comparator.comparing(copy -> ManagedMetadata.revision(copy).orElse(Revision.ZERO));
        Optional<ClusterName> source =
                newer.entrySet().stream()
                        .filter(copy ->
                                isOnlyVersion || !ManagedMetadata.isOverridden(copy.getValue()))
                        .max(Map.Entry.comparingByValue(byRevision))
                        .map(Map.Entry::getKey);
        if (source.isEmpty()) {
            return Optional.of(
                    "has only copies that overrides have changed; apply its manifest again");
        }
        try {
            return write(key, isNamed, source.get(), copies, snapshot);
        } catch (MemberException | DocumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private boolean matchesTemplate(
            ResourceKey key, Document copy, ClusterName member, FederationSnapshot snapshot) {
        MemberCluster cluster = snapshot.members().find(member).orElseThrow().cluster();
        int share = ManagedMetadata.share(copy).orElse(0);
        return snapshot.desired(key)
                .filter(desired -> !desired.overrides().hasRules() && share == desired.asked())
                .map(desired ->
                        new ManifestCache(leader.federation()).render(desired, cluster, share))
                .filter(manifest -> ManagedMetadata.isWrittenFrom(copy, manifest))
                .isPresent();
    }

    /**
     * Returns false for a derived object, and for a copy that is being deleted or whose template
     * was.
     */
    private boolean isCandidate(ResourceKey key, Document copy) {
        return !copy.has("metadata", "labels", ManagedMetadata.DERIVED)
                && !ObjectFields.isTerminating(copy)
                && Removal.find(ManagedMetadata.templateOf(key, copy), this::find)
                        .flatMap(Removal::deletion)
                        .isEmpty();
    }

    private Optional<String> write(
            ResourceKey key,
            boolean isNamed,
            ClusterName source,
            Map<ClusterName, Document> copies,
            FederationSnapshot snapshot) {
        Optional<Document> live =
                members.get(source, key)
                        .filter(copy ->
                                copy.name().equals(key.name())
                                        && !ManagedMetadata.isWrittenOnlyByOthers(copy));
        if (live.isEmpty()) {
            return Optional.of("is gone from " + source + ", or was not written by Portolan");
        }
        Optional<StoredObject> old = find(key);
        IntSummaryStatistics shares =
                copies.values().stream()
                        .flatMap(copy -> ManagedMetadata.share(copy).stream())
                        .mapToInt(Integer::intValue)
                        .summaryStatistics();
        MemberCluster cluster = snapshot.members().find(source).orElseThrow().cluster();
        Document content =
                CopyTemplate.of(
                        live.get(),
                        cluster,
                        old.map(StoredObject::content),
                        snapshot.intents()
                                .customKinds()
                                .find(key.type())
                                .flatMap(CustomKind::interpreter));
        Optional<Boolean> policyDivides = isDivided(content, snapshot);
        if (shares.getCount() > 1 && policyDivides.isEmpty()) {
            return Optional.of(
                    "runs in several members, so its replica count depends on its policy; apply"
                            + " that first");
        }
        boolean isDivided = shares.getCount() > 0 && policyDivides.orElse(true);
        ControlState control = snapshot.intents().control();
        Optional<String> doubt =
                old.flatMap(stored ->
                                CopyTemplate.reasonToKeep(stored.content(), live.get(), control))
                        .or(() ->
                                isDivided
                                        ? doubtAboutCount(copies.keySet(), snapshot)
                                        : Optional.empty());
        if (!isNamed && doubt.isPresent()) {
            return Optional.of(doubt.get() + NAME_IT);
        }
        ObjectNode root = content.mutableCopy();
        if (shares.getCount() > 0) {
            int count = isDivided ? Ints.saturatedCast(shares.getSum()) : shares.getMax();
            WorkloadInterpreter.putCount(root, snapshot.intents().replicasPath(key.type()), count);
        }
        if (old.isPresent()) {
            root.withObject("/metadata").put("resourceVersion", old.get().revision().toString());
        } else if (root.at("/spec/ordinals") instanceof ObjectNode ordinals) {
            ordinals.put(
                    "start",
                    copies.values().stream()
                            .mapToInt(StatefulSetOrdinals::start)
                            .min()
                            .orElseThrow());
        }
        var namespace = ResourceKey.of(ResourceType.NAMESPACES, key.namespace().name());
        Optional<String> refusal =
                find(namespace).isPresent()
                        ? Optional.empty()
                        : writer.write(namespace, namespaceTemplate(namespace, cluster));
        return refusal.or(() -> writer.write(key, Document.wrap(root)));
    }

    private Optional<String> doubtAboutCount(
            Set<ClusterName> counted, FederationSnapshot snapshot) {
        for (ClusterName member : snapshot.members().keySet()) {
            if (!leader.views().view(member).observed()) {
                return Optional.of(
                        "may have more replicas in " + member + ", which does not answer");
            }
            if (counted.size() > 1 && counted.contains(member) && sightings.wasOutOfReach(member)) {
                return Optional.of(
                        "has replicas in " + member + " that the last leader may have replaced");
            }
        }
        return Optional.empty();
    }

    /** A bare template would remove the labels of the copies, such as those of Pod Security. */
    private Document namespaceTemplate(ResourceKey key, MemberCluster cluster) {
        return members.get(cluster.name(), key)
                .filter(copy ->
                        copy.name().equals(key.name())
                                && ManagedMetadata.isManagedBy(copy, leader.federation()))
                .map(copy -> CopyTemplate.of(copy, cluster, Optional.empty(), Optional.empty()))
                .orElseGet(() -> Document.wrap(ObjectSkeleton.of("v1", "Namespace", key)));
    }

    /** Returns whether a template's policy divides its replicas; empty if it has none. */
    private static Optional<Boolean> isDivided(Document template, FederationSnapshot snapshot) {
        Set<ResourceKey> keys = snapshot.objects().keySet();
        return Stream.concat(
                        ResourceRanges.ofType(keys, ResourceType.CLUSTER_PLACEMENT_POLICIES)
                                .stream(),
                        ResourceRanges.ofType(
                                keys, ResourceType.PLACEMENT_POLICIES, template.namespace())
                                .stream())
                .map(key ->
                        PlacementPolicy.read(snapshot.objects().find(key).orElseThrow().content()))
                .filter(policy -> policy.selects(template))
                .min(PlacementPolicy.PRECEDENCE)
                .map(policy -> policy.spec().replicas().mode() == ReplicaRule.Mode.Divide);
    }

    private Optional<StoredObject> find(ResourceKey key) {
        return leader.store().getLocal(key);
    }
}
