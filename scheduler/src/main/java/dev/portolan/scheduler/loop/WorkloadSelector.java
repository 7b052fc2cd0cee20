package dev.portolan.scheduler.loop;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache.SelectedWorkload;
import dev.portolan.scheduler.loop.commit.PlacementRenderer;
import dev.portolan.scheduler.loop.status.PolicyStatusReporter;
import dev.portolan.scheduler.loop.status.SkippedWorkloadReporter;
import dev.portolan.scheduler.loop.status.UnselectedObjectReporter;
import dev.portolan.scheduler.loop.step.SchedulingEffect;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Matches queued placement keys to their templates (the manifests that users applied) and policies,
 * and determines which placements to schedule, hold or delete. An invalid workload is skipped and
 * keeps its placement. Also drives the policy statuses and the warnings about unselected objects.
 * Not thread-safe.
 */
final class WorkloadSelector {
    private final ClusterCache cache;
    private final WorkloadCache workloads;
    private final FormerPolicies formerPolicies;
    private final SkippedWorkloadReporter skipped;
    private final UnselectedObjectReporter unselectedReporter = new UnselectedObjectReporter();
    private final PolicyStatusReporter policyReporter = new PolicyStatusReporter();

    /**
     * The result of a selection.
     *
     * @param selected the workloads to schedule, by placement key
     * @param dropped the placements without a template or a policy
     * @param deselected the dropped placements that stay, because their template still exists
     * @param effects the deletions of the other dropped placements, and warnings
     */
    record Batch(
            Map<ResourceKey, SelectedWorkload> selected,
            List<ResourceKey> dropped,
            List<ResourceKey> deselected,
            List<SchedulingEffect> effects) {
        void add(Batch other) {
            selected.putAll(other.selected());
            dropped.addAll(other.dropped());
            deselected.addAll(other.deselected());
            effects.addAll(other.effects());
        }
    }

    WorkloadSelector(
            ClusterCache cache,
            WorkloadCache workloads,
            SkippedWorkloadReporter skipped,
            FormerPolicies formerPolicies) {
        this.formerPolicies = formerPolicies;
        this.skipped = skipped;
        this.cache = cache;
        this.workloads = workloads;
    }

    void clear() {
        unselectedReporter.clear();
        policyReporter.markDirty();
    }

    void recheckPolicies() {
        policyReporter.markDirty();
    }

    void recheckPolicy(ResourceKey policy) {
        policyReporter.markDirty(policy);
    }

    Batch select(List<ResourceKey> placements, Instant now) {
        Batch batch =
                new Batch(
                        new LinkedHashMap<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>());
        for (ResourceKey key : placements) {
            Optional<StoredObject> template = workloads.template(key);
            for (StoredObject namesake : workloads.namesakes(key)) {
                batch.effects()
                        .add(
                                new SchedulingEffect.RecordEvent(
                                        namesake,
                                        EventSink.Severity.Warning,
                                        SkippedWorkloadReporter.REASON,
                                        "an older object of another API group has the same kind and"
                                            + " name, so this one goes to no cluster; rename it"));
            }
            Optional<String> parseError = cache.parseErrorOf(key);
            if (template.isPresent() && parseError.isPresent()) {
                skipped.report(key, template.get(), parseError.get(), now);
                continue;
            }
            Optional<PlacementPolicy> policy =
                    template.flatMap(object -> cache.policyFor(object.content()))
                            .filter(found -> !found.isFormer() || isInForce(found, key));
            policyReporter.recordMatch(
                    key, policy.filter(found -> !found.isFormer()).map(PlacementPolicy::key), now);
            if (template.isEmpty() || policy.isEmpty()) {
                drop(key, batch);
                template.filter(_ -> cache.placement(key).isEmpty())
                        .ifPresentOrElse(
                                object -> unselectedReporter.add(key, object, now),
                                () -> unselectedReporter.remove(key));
            } else {
                unselectedReporter.remove(key);
                parseOrSkip(key, template.get(), now)
                        .map(workload ->
                                new SelectedWorkload(template.get(), workload, policy.get()))
                        .ifPresent(selected -> add(key, selected, batch));
            }
        }
        return batch;
    }

    private void add(ResourceKey key, SelectedWorkload selected, Batch batch) {
        batch.selected().put(key, selected);
        Workload workload = selected.workload();
        for (ResourceKey dependency : workload.dependencies()) {
            cache.get(dependency)
                    .flatMap(object -> unselectedReporter.onFollows(object, workload.ref()))
                    .ifPresent(batch.effects()::add);
        }
    }

    private boolean isInForce(PlacementPolicy former, ResourceKey key) {
        return outlivesPolicy(key)
                && formerPolicies.lastOf(key).equals(Optional.of(former.display()));
    }

    /**
     * Returns true if a Placement is missing, or made for another policy or replica count. Its
     * choice of members may be older than their capacity by design.
     */
    boolean isOutdated(ResourceKey key) {
        Optional<Document> template = workloads.template(key).map(StoredObject::content);
        Optional<String> policy = template.flatMap(cache::policyFor).map(PlacementPolicy::display);
        Placement placement = cache.placement(key).orElse(null);
        if (placement == null || template.isEmpty()) {
            return policy.isPresent();
        }
        int replicas = placement.spec().templateReplicas().orElse(placement.spec().replicas());
        boolean isScaled =
                template.get().apiVersion().equals("apps/v1")
                        && template.get().at("spec", "replicas").asInt(replicas) != replicas;
        return placement.status().hold().isEmpty()
                && (isScaled || !policy.equals(Optional.of(placement.spec().policy())));
    }

    /** Returns the warnings and policy status updates that are due. */
    List<SchedulingEffect> dueEffects(Instant now) {
        List<SchedulingEffect> effects = new ArrayList<>(unselectedReporter.dueEffects(cache, now));
        effects.addAll(policyReporter.dueEffects(cache, now));
        return effects;
    }

    Optional<Instant> nextDeadline() {
        return Stream.of(unselectedReporter.nextDeadline(), policyReporter.nextDeadline())
                .flatMap(Optional::stream)
                .min(Instant::compareTo);
    }

    /** Keeps a placement that has lost its policy, and deletes one that has lost its template. */
    private void drop(ResourceKey key, Batch batch) {
        batch.dropped().add(key);
        if (outlivesPolicy(key)) {
            workloads.tryLoad(key);
            batch.deselected().add(key);
            return;
        }
        skipped.forget(key);
        workloads.forget(key);
        cache.get(key)
                .map(placement -> new SchedulingEffect.Delete(key, placement.revision()))
                .ifPresent(batch.effects()::add);
    }

    /**
     * A new template of the same name inherits no members. A Namespace stays in its members without
     * a Placement.
     */
    private boolean outlivesPolicy(ResourceKey key) {
        if (cache.placement(key)
                .filter(found ->
                        found.lostItsPolicy()
                                || !found.members().isEmpty()
                                || !found.replicasWithVolumes().isEmpty())
                .isEmpty()) {
            return false;
        }
        String owner = PlacementRenderer.ownerUid(cache.get(key).orElseThrow());
        return workloads
                .template(key)
                .filter(template -> !template.key().type().equals(ResourceType.NAMESPACES))
                .filter(template -> owner.isEmpty() || owner.equals(template.content().uid()))
                .isPresent();
    }

    private Optional<Workload> parseOrSkip(ResourceKey key, StoredObject template, Instant now) {
        try {
            return Optional.of(workloads.load(key, template));
        } catch (RuntimeException e) {
            skipped.report(key, template, e, now);
            return Optional.empty();
        }
    }
}
