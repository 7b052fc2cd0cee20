package dev.portolan.scheduler.loop;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache.SelectedWorkload;
import dev.portolan.scheduler.loop.policy.PolicyMatcher;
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
 * and determines which placements to schedule, stop or delete. An invalid workload is skipped and
 * keeps its placement. Also drives the policy statuses and the warnings about unselected objects.
 * Not thread-safe.
 */
final class WorkloadSelector {
    private final ClusterCache cache;
    private final WorkloadCache workloads;
    private final SkippedWorkloadReporter skipped;
    private final UnselectedObjectReporter unselectedReporter = new UnselectedObjectReporter();
    private final PolicyStatusReporter policyReporter = new PolicyStatusReporter();

    /**
     * The result of a selection.
     *
     * @param selected the workloads to schedule, by placement key
     * @param dropped the placements without a template or a policy
     * @param stopped the dropped placements that remain, without replicas, to record where their
     *     volumes are
     * @param effects the deletions of the other dropped placements, and warnings
     */
    record Batch(
            Map<ResourceKey, SelectedWorkload> selected,
            List<ResourceKey> dropped,
            List<ResourceKey> stopped,
            List<SchedulingEffect> effects) {
        void add(Batch other) {
            selected.putAll(other.selected());
            dropped.addAll(other.dropped());
            stopped.addAll(other.stopped());
            effects.addAll(other.effects());
        }
    }

    WorkloadSelector(ClusterCache cache, WorkloadCache workloads, SkippedWorkloadReporter skipped) {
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

    Batch select(List<ResourceKey> placements, PolicyMatcher matcher, Instant now) {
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
                    template.flatMap(object -> matcher.match(object.content()));
            policyReporter.recordMatch(key, policy.map(PolicyMatcher::keyOf), now);
            if (template.isEmpty() || policy.isEmpty()) {
                drop(key, batch);
                template.ifPresentOrElse(
                        object -> unselectedReporter.add(key, object, now),
                        () -> unselectedReporter.remove(key));
            } else {
                unselectedReporter.remove(key);
                parseOrSkip(key, template.get(), now)
                        .map(workload ->
                                new SelectedWorkload(template.get(), workload, policy.get()))
                        .ifPresent(selected -> batch.selected().put(key, selected));
            }
        }
        return batch;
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

    /** Deletes a placement without a template or policy, unless its template still has volumes. */
    private void drop(ResourceKey key, Batch batch) {
        boolean retainsVolumes = retainsVolumes(key);
        workloads.forget(key);
        skipped.forget(key);
        batch.dropped().add(key);
        if (retainsVolumes) {
            batch.stopped().add(key);
            return;
        }
        cache.get(key)
                .map(placement -> new SchedulingEffect.Delete(key, placement.revision()))
                .ifPresent(batch.effects()::add);
    }

    private boolean retainsVolumes(ResourceKey key) {
        Optional<Placement> placement =
                cache.placement(key).filter(found -> !found.replicasWithVolumes().isEmpty());
        if (placement.isEmpty() || workloads.template(key).isEmpty()) {
            return false;
        }
        if (workloads.get(key).isEmpty()) {
            workloads.tryLoad(key);
        }
        return workloads
                .get(key)
                .map(Workload::hasPersistentData)
                .orElse(!placement.get().status().retainedVolumes().isEmpty());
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
