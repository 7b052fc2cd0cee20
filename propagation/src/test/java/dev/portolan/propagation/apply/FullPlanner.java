package dev.portolan.propagation.apply;

import com.google.common.collect.Maps;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.JobOutcome;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The oracle of {@link ApplyPlanner}: it plans all objects of a member in one pass, without
 * indexes.
 */
final class FullPlanner {
    private final FederationUid federation;
    private final ManifestCache manifests;

    FullPlanner(FederationUid federation) {
        this.federation = federation;
        this.manifests = new ManifestCache(federation);
    }

    /**
     * Plans one pass.
     *
     * @param driftBaselines for each object, the field paths that the member's API server changed
     *     when it was applied; they do not count as drift
     */
    ApplyPlan plan(ApplyContext context, Map<ResourceKey, Set<String>> driftBaselines) {

        List<CopyPlan.Apply> applies = new ArrayList<>();
        Input input = new Input(context, driftBaselines, new HashMap<>(), applies::add);
        Set<Namespace> usedNamespaces = new HashSet<>();
        Set<ResourceType> usedTypes = new HashSet<>();
        List<ResourceKey> deletes = new ArrayList<>();
        Map<ResourceKey, String> waiting = new HashMap<>();
        Set<Namespace> drainingNamespaces = new HashSet<>();
        new TreeMap<>(input.context().desiredState().byKey())
                .forEach(
                        isolatingFailures(
                                context,
                                waiting,
                                (key, desired) -> {
                                    int replicas =
                                            desired.isWorkload()
                                                    ? WorkloadMoveRule.replicasToRun(
                                                            desired,
                                                            input.context().member(),
                                                            input.context()
                                                                    .replicaCounts()
                                                                    .getOrDefault(key, Map.of()))
                                                    : 0;
                                    boolean placedHere =
                                            desired.shares().containsKey(input.context().member());
                                    Document live = input.context().liveObjects().get(key);
                                    if (live != null
                                            && !placedHere
                                            && RemovalRule.ofUnplaced(key, live, context)
                                                    .isEmpty()) {
                                        return;
                                    }
                                    if (live != null
                                            && JobRunOnceRule.isObsolete(key, live, context)
                                            && RemovalRule.ofEarlierTemplate(key, live, context)
                                                    .isPresent()) {
                                        if (placedHere) {
                                            usedNamespaces.add(key.namespace());
                                            usedTypes.add(key.type());
                                        }
                                        deletes.add(key);
                                        waiting.put(
                                                key,
                                                "replaces an earlier "
                                                        + desired.template().content().kind()
                                                        + " of the same name");
                                    } else if (placedHere) {
                                        usedNamespaces.add(key.namespace());
                                        usedTypes.add(key.type());
                                        planApplyOrWait(
                                                input, desired, replicas, live, applies, waiting);
                                    } else if (live != null
                                            && replicas > 0
                                            && !JobOutcome.appliesTo(key.type())) {
                                        drainingNamespaces.add(key.namespace());
                                        waiting.put(
                                                key,
                                                "will be removed when its replicas in other members"
                                                        + " are ready");
                                        planApplyIfChanged(
                                                        input,
                                                        desired.withUid(
                                                                ManagedMetadata.templateOf(
                                                                                key, live)
                                                                        .uid()),
                                                        replicas,
                                                        live)
                                                .ifPresent(applies::add);
                                    }
                                }));
        usedNamespaces.forEach(
                namespace -> planNamespace(input, namespace).ifPresent(applies::add));
        usedTypes.stream()
                .flatMap(type -> definitionToApply(type, context).stream())
                .forEach(definition ->
                        planApplyIfChanged(
                                        input,
                                        definition,
                                        0,
                                        context.liveObjects().get(definition.key()))
                                .ifPresent(applies::add));
        input.context()
                .derivedObjects()
                .forEach((key, body) ->
                        planApplyIfChanged(input, key, body, input.context().liveObjects().get(key))
                                .ifPresent(applies::add));
        Set<Namespace> failingNamespaces =
                Maps.filterValues(waiting, text -> text.startsWith("override ")).keySet().stream()
                        .map(ResourceKey::namespace)
                        .collect(Collectors.toSet());
        for (ResourceKey key : input.context().liveObjects().keySet()) {
            DesiredObject desired = input.context().desiredState().byKey().get(key);
            boolean placedHere =
                    desired != null && desired.shares().containsKey(input.context().member());
            if (placedHere
                    || waiting.containsKey(key)
                    || input.context().derivedObjects().containsKey(key)) {
                continue;
            }
            if (context.desiredState().holds().unreadable().contains(key.namespace())) {
                waiting.put(key, NamespaceHolds.UNREADABLE_MESSAGE);
                continue;
            }
            Document copy = context.liveObjects().get(key);
            boolean hasCause = RemovalRule.ofUnplaced(key, copy, context).isPresent();
            if (hasCause && ClaimRetention.forbidsDelete(key, copy, context)) {
                // Kubernetes would delete the StatefulSet's claims with it, so only stop its pods.
                waiting.put(key, ClaimRetention.REASON);
                ClaimRetention.planStop(key, copy, context, federation).ifPresent(applies::add);
                continue;
            }
            reasonToKeepOrphan(input, key, drainingNamespaces)
                    .or(() ->
                            Optional.of("is kept while an override in its namespace fails")
                                    .filter(_ ->
                                            failingNamespaces.contains(key.namespace())
                                                    && Placement.CONFIGURATION_TYPES.contains(
                                                            key.type())
                                                    && context.desiredState().templateExists(key)))
                    .or(() ->
                            RemovalRule.withoutCause(key, copy, context)
                                    .waiting()
                                    .map(CopyPlan.Wait::reason)
                                    .filter(_ -> !hasCause))
                    .ifPresentOrElse(reason -> waiting.put(key, reason), () -> deletes.add(key));
        }
        applies.sort(
                Comparator.comparing((CopyPlan.Apply apply) -> ApplyTier.of(apply.key().type()))
                        .thenComparing(CopyPlan.Apply::key));
        deletes.sort(
                Comparator.comparing((ResourceKey key) -> ApplyTier.of(key.type()))
                        .thenComparing(Comparator.naturalOrder())
                        .reversed());
        return new ApplyPlan(applies, deletes, waiting, input.newDriftBaselines());
    }

    /**
     * Wraps the planning of one object. If planning fails, or the object's namespace exceeds its
     * share of the leader's memory, the object is marked as waiting. Its copy stays, and its
     * Placement shows the reason.
     */
    private static BiConsumer<ResourceKey, DesiredObject> isolatingFailures(
            ApplyContext context,
            Map<ResourceKey, String> waiting,
            BiConsumer<ResourceKey, DesiredObject> planning) {
        return (key, desired) -> {
            if (context.desiredState().holds().oversized().contains(key.namespace())) {
                waiting.put(key, NamespaceHolds.OVERSIZED_MESSAGE);
                return;
            }
            try {
                planning.accept(key, desired.in(context.member()));
            } catch (OverrideFailure e) {
                waiting.put(key, String.valueOf(e.getMessage()));
            } catch (RuntimeException e) {
                waiting.put(key, "is set aside: " + e);
            }
        };
    }

    private record Input(
            ApplyContext context,
            Map<ResourceKey, Set<String>> driftBaselines,
            Map<ResourceKey, Set<String>> newDriftBaselines,
            Consumer<CopyPlan.Apply> despiteFailure) {}

    /**
     * Plans the Namespace of propagated objects, if it has labels or annotations to add or remove.
     */
    private Optional<CopyPlan.Apply> planNamespace(Input input, Namespace namespace) {
        ApplyContext context = input.context();
        StoredObject template =
                context.desiredState()
                        .templates()
                        .apply(ResourceKey.of(ResourceType.NAMESPACES, namespace.name()))
                        .orElse(null);
        if (template == null) {
            return Optional.empty();
        }
        DesiredObject placed = context.desiredState().byKey().get(template.key());
        Document live = context.liveObjects().get(template.key());
        if ((placed != null && placed.shares().containsKey(context.member()))
                || (live == null && TemplateSanitizer.isBareNamespace(template.content()))) {
            return Optional.empty();
        }
        return planApplyIfChanged(input, new DesiredObject(template, 0, Map.of()), 0, live);
    }

    private void planApplyOrWait(
            Input input,
            DesiredObject desired,
            int replicas,
            @Nullable Document live,
            List<CopyPlan.Apply> applies,
            Map<ResourceKey, String> waiting) {
        ResourceKey key = desired.key();
        MemberFacts facts = input.context().facts();
        if (!facts.syncedTypes().contains(key.type())
                && !facts.unwatchableTypes().containsKey(key.type())) {
            waiting.put(key, "waits for the initial list of " + key.type() + " from the member");
            return;
        }
        if (live == null && JobOutcome.appliesTo(key.type())) {
            JobRunOnceRule.reasonNotToStart(desired, input.context())
                    .ifPresentOrElse(
                            reason -> waiting.put(key, reason),
                            () ->
                                    planApplyIfChanged(input, desired, replicas, null)
                                            .ifPresent(applies::add));
            return;
        }
        Optional<ClusterName> previousWriter =
                WorkloadMoveRule.blockingMember(
                        desired,
                        input.context().member(),
                        input.context().replicaCounts().getOrDefault(key, Map.of()));
        if (previousWriter.isPresent() && (live == null || ClaimRetention.isStopped(live))) {
            waiting.put(
                    key,
                    "waits until the copy in "
                            + previousWriter.get()
                            + " has stopped, since it writes to volumes");
            return;
        }
        Optional<Revision> newerRevision =
                live == null
                        ? Optional.empty()
                        : ManagedMetadata.revision(live)
                                .filter(liveRevision ->
                                        liveRevision.isAfter(desired.template().revision()));
        if (newerRevision.isPresent()) {
            waiting.put(
                    key,
                    "the member has revision "
                            + newerRevision.get()
                            + ", which is newer than "
                            + desired.template().revision());
            return;
        }
        planApplyIfChanged(input, desired, replicas, live).ifPresent(applies::add);
    }

    private Optional<CopyPlan.Apply> planApplyIfChanged(
            Input input, DesiredObject desired, int replicas, @Nullable Document live) {
        ApplyContext context = input.context();
        if (desired.pins().isHeld()) {
            return Optional.empty();
        }

        // Render an autoscaled workload with its assigned replicas, so that autoscaling changes no
        // digest and causes no apply.
        int manifestReplicas =
                context.facts().autoscalers().containsKey(desired.key())
                        ? desired.shares().getOrDefault(context.member(), replicas)
                        : replicas;
        try {
            Document body = manifests.render(desired, context.cluster(), manifestReplicas);
            return planApplyIfChanged(input, desired.key(), body, live);
        } catch (OverrideFailure e) {
            Optional.ofNullable(live)
                    .flatMap(
                            copy -> LastCopyRule.plan(desired, replicas, copy, context, federation))
                    .ifPresent(input.despiteFailure());
            throw e;
        }
    }

    private static Optional<CopyPlan.Apply> planApplyIfChanged(
            Input input, ResourceKey key, Document body, @Nullable Document live) {
        boolean autoscaled =
                input.context().facts().autoscalers().containsKey(key)
                        && body.at("spec", "replicas").asInt() > 0;
        Optional<String> reason =
                live == null
                        ? Optional.of("new")
                        : reasonToApply(input, key, body, live, autoscaled);
        return reason.map(text ->
                new CopyPlan.Apply(
                        key,
                        live == null
                                ? BudgetShare.atCreation(key, body, input.context().desiredState())
                                : body,
                        text,
                        Optional.ofNullable(live),
                        autoscaled));
    }

    /**
     * Returns a reason if the manifest has changed or the live object has drifted from it. A new
     * leader has no drift baseline, so it ignores only the zero values that API servers drop.
     */
    private static Optional<String> reasonToApply(
            Input input, ResourceKey key, Document body, Document live, boolean autoscaled) {
        if (!ManagedMetadata.isWrittenFrom(live, body)) {
            return Optional.of("changed");
        }
        Set<String> drift = DriftDetector.differingPaths(body, live);
        Set<String> baseline = input.driftBaselines().get(key);
        if (baseline == null && !drift.isEmpty()) {
            baseline = DriftDetector.droppedZeroPaths(body, live);
            input.newDriftBaselines().put(key, baseline);
        }
        DriftDetector.removeExcused(
                drift,
                key,
                baseline == null ? Set.of() : baseline,
                Optional.of("spec.replicas").filter(_ -> autoscaled));
        return drift.isEmpty()
                ? Optional.empty()
                : Optional.of("was changed in the member at " + String.join(", ", drift));
    }

    /**
     * Returns the reason to keep an object that is no longer placed on this member, or empty to
     * delete it.
     */
    private static Optional<String> reasonToKeepOrphan(
            Input input, ResourceKey key, Set<Namespace> drainingNamespaces) {
        if (ManagedMetadata.isShared(key)) {
            return Optional.of(
                    "is not deleted, because other users of the member may depend on it");
        }
        if (key.type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)) {
            return Optional.of("is not deleted, because all objects of its kind would go with it");
        }
        Document live = input.context().liveObjects().get(key);
        if (live != null && ManagedMetadata.isImport(live)) {
            return Optional
                    .empty(); // a stale EndpointSlice would send traffic to pods that are gone
        }
        if (live != null && JobRunOnceRule.isRetained(key, live, input.context())) {
            return Optional.of("has finished and stays until the " + live.kind() + " is deleted");
        }
        if (key.type().equals(ResourceType.VOLUME_CLAIMS)
                && input.context().desiredState().templateExists(key)) {
            return Optional.of("keeps its data until the claim is deleted from the federation");
        }
        if (key.type().equals(ResourceType.VOLUMES)
                && input.context().desiredState().templateExists(key)) {
            return Optional.of("keeps its data until the volume is deleted from the federation");
        }
        if (input.context().isDependencyInUse(key)) {
            return Optional.of(ApplyPlanner.IN_USE.reason());
        }
        if (!DesiredObject.isWorkload(key.type())
                && !input.context().replicaCounts().containsKey(key)
                && drainingNamespaces.contains(key.namespace())) {
            return Optional.of("is kept until the workloads of its namespace have moved");
        }
        return Optional.empty();
    }

    private static Optional<DesiredObject> definitionToApply(
            ResourceType type, ApplyContext context) {
        ResourceKey key = CustomKind.definitionKey(type);
        boolean isNeeded =
                context.liveObjects().containsKey(key) || context.facts().isUnserved(type);
        return context.desiredState()
                .templates()
                .apply(key)
                .filter(_ -> isNeeded && !context.isPlacedHere(key))
                .map(definition -> new DesiredObject(definition, 0, Map.of()));
    }
}
