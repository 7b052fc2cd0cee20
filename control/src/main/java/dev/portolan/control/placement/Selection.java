package dev.portolan.control.placement;

import dev.portolan.control.placement.Workloads.Selected;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.Workload;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Matches queued placement keys to their templates and policies, and determines which placements to schedule, stop or delete. Also drives the policy statuses and the warnings about unselected objects. Not thread-safe.
 */
final class Selection {
    private final Mirror mirror;
    private final Workloads workloads;
    private final SetAsideReports setAside;
    private final Unselected unselected = new Unselected();
    private final PolicyReports reports = new PolicyReports();

    

    /**
 * The result of a selection.
 * @param selected the workloads to schedule, by placement key
 * @param dropped the placements without a template or a policy
 * @param stopped the dropped placements that remain, without replicas, to record where their volumes are
 * @param effects the deletions of the other dropped placements
 */
    record Sorted(
            Map<ResourceKey, Selected> selected,
            List<ResourceKey> dropped,
            List<ResourceKey> stopped,
            List<Effect> effects) {
        void add(Sorted more) {
            selected.putAll(more.selected());
            dropped.addAll(more.dropped());
            stopped.addAll(more.stopped());
            effects.addAll(more.effects());
        }
    }

    Selection(Mirror mirror, Workloads workloads, SetAsideReports setAside) {
        this.setAside = setAside;
        this.mirror = mirror;
        this.workloads = workloads;
    }

    void clear() {
        unselected.clear();
    }

    void reportSoon(Instant now) {
        reports.soon(now);
    }

    void reportLater() {
        reports.later();
    }

    Sorted sort(List<ResourceKey> placements, PolicyMatcher matcher, Instant now) {
        Sorted sorted =
                new Sorted(
                        new LinkedHashMap<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>());
        for (ResourceKey key : placements) {
            Optional<StoredObject> template = workloads.template(key);
            Optional<String> fault = mirror.faultOf(key);
            if (template.isPresent() && fault.isPresent()) {
                setAside.add(key, template.get(), fault.get(), now);
                continue;
            }
            Optional<PlacementPolicy> policy =
                    template.flatMap(object -> matcher.match(object.content()));
            reports.selects(key, policy.map(PolicyMatcher::keyOf), now);
            if (template.isEmpty() || policy.isEmpty()) {
                drop(key, sorted);
                template.ifPresentOrElse(
                        object -> unselected.add(key, object, now), () -> unselected.remove(key));
            } else {
                unselected.remove(key);
                read(key, template.get(), now)
                        .map(workload -> new Selected(template.get(), workload, policy.get()))
                        .ifPresent(selected -> sorted.selected().put(key, selected));
            }
        }
        return sorted;
    }

    /**
 * Returns the warnings and policy status updates that are due.
 */
    List<Effect> due(Instant now) {
        List<Effect> effects = new ArrayList<>(unselected.due(mirror, now));
        effects.addAll(reports.due(mirror, now));
        return effects;
    }

    Optional<Instant> next() {
        return Stream.of(unselected.next(), reports.next())
                .flatMap(Optional::stream)
                .min(Instant::compareTo);
    }

    /** Deletes a placement without a template or policy, unless its template still has volumes. */
    private void drop(ResourceKey key, Sorted sorted) {
        boolean recordsVolumes = recordsVolumes(key);
        workloads.forget(key);
        setAside.forget(key);
        sorted.dropped().add(key);
        if (recordsVolumes) {
            sorted.stopped().add(key);
            return;
        }
        mirror.get(key)
                .map(placement -> new Effect.Remove(key, placement.revision()))
                .ifPresent(sorted.effects()::add);
    }

    private boolean recordsVolumes(ResourceKey key) {
        Optional<Placement> placement =
                mirror.placement(key).filter(found -> !found.replicasWithVolumes().isEmpty());
        if (placement.isEmpty() || workloads.template(key).isEmpty()) {
            return false;
        }
        if (workloads.known(key).isEmpty()) {
            workloads.readIfPossible(key);
        }
        return workloads
                .known(key)
                .map(Workload::hasPersistentData)
                .orElse(!placement.get().status().retainedVolumes().isEmpty());
    }

    private Optional<Workload> read(ResourceKey key, StoredObject template, Instant now) {
        try {
            return Optional.of(workloads.read(key, template));
        } catch (RuntimeException e) {
            setAside.add(key, template, e, now);
            return Optional.empty();
        }
    }
}
