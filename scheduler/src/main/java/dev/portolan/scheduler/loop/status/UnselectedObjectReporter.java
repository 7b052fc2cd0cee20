package dev.portolan.scheduler.loop.status;

import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.HelmMetadata;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.template.PlaceableObjects;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.step.SchedulingEffect;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records one {@code NotSelected} warning event for each object that no policy selects. The warning
 * waits for a grace period, because a policy, or a workload that depends on the object, may be
 * applied just after it. Not thread-safe.
 */
public final class UnselectedObjectReporter {
    static final Duration GRACE_PERIOD = Duration.ofSeconds(3);
    public static final String REASON = Placement.NOT_SELECTED;

    private record PendingWarning(ResourceKey template, Instant dueAt) {}

    /** In the order in which they are due, so that a step visits only those. */
    private final Map<ResourceKey, PendingWarning> pending = new LinkedHashMap<>();

    private final Set<ResourceKey> warned = new HashSet<>();

    public void add(ResourceKey placement, StoredObject template, Instant now) {
        if (PlaceableObjects.shouldWarnIfUnselected(template.key())
                && !PlaceableObjects.isDefaultRole(template.content())
                && !warned.contains(placement)) {
            pending.putIfAbsent(
                    placement, new PendingWarning(template.key(), now.plus(GRACE_PERIOD)));
        }
    }

    public void remove(ResourceKey placement) {
        pending.remove(placement);
        warned.remove(placement);
    }

    /** Cancels the warning about an object that follows a workload, or returns its correction. */
    public Optional<SchedulingEffect> onFollows(StoredObject dependency, WorkloadRef workload) {
        ResourceKey placement = WorkloadCache.placementKeyOf(dependency);
        pending.remove(placement);
        return warned.remove(placement)
                ? Optional.of(
                        new SchedulingEffect.RecordEvent(
                                dependency,
                                Severity.Normal,
                                "FollowsWorkload",
                                "it now follows " + workload + ", and needs no policy of its own"))
                : Optional.empty();
    }

    public void clear() {
        pending.clear();
        warned.clear();
    }

    public List<SchedulingEffect> dueEffects(ClusterCache cache, Instant now) {
        List<Map.Entry<ResourceKey, PendingWarning>> due =
                pending.entrySet().stream()
                        .takeWhile(entry -> !entry.getValue().dueAt().isAfter(now))
                        .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
                        .toList();
        if (due.isEmpty()) {
            return List.of();
        }
        Set<ResourceKey> propagatedAsDependency =
                due.stream()
                        .map(entry -> entry.getValue().template().namespace())
                        .distinct()
                        .flatMap(namespace -> possibleUsers(cache, namespace))
                        .flatMap(UnselectedObjectReporter::dependencies)
                        .collect(Collectors.toSet());
        List<SchedulingEffect> effects = new ArrayList<>();
        for (Map.Entry<ResourceKey, PendingWarning> entry : due) {
            pending.remove(entry.getKey());
            ResourceKey template = entry.getValue().template();
            if (!propagatedAsDependency.contains(template)) {
                warned.add(entry.getKey());
                cache.get(template).map(UnselectedObjectReporter::event).ifPresent(effects::add);
            }
        }
        return List.copyOf(effects);
    }

    private static SchedulingEffect event(StoredObject object) {
        return PlaceableObjects.isUsefulWithoutPolicy(object)
                ? new SchedulingEffect.RecordEvent(
                        object,
                        Severity.Normal,
                        REASON,
                        "no policy selects this "
                                + object.content().kind()
                                + ", so it applies only in the control cluster")
                : new SchedulingEffect.RecordEvent(
                        object,
                        Severity.Warning,
                        REASON,
                        HelmMetadata.missingApproval(object.content())
                                .orElseGet(() -> message(object.content())));
    }

    public Optional<Instant> nextDeadline() {
        return pending.values().stream().map(PendingWarning::dueAt).findFirst();
    }

    public static String message(Document object) {
        String namespacedOption =
                object.namespace().isNone()
                        ? ""
                        : "a PlacementPolicy in namespace " + object.namespace() + " or ";
        return "no policy selects this "
                + object.kind()
                + ", so it goes to no cluster: select it by "
                + namespacedOption
                + "a ClusterPlacementPolicy with apiVersion "
                + object.apiVersion()
                + ", kind "
                + object.kind();
    }

    private static Stream<Placement> possibleUsers(ClusterCache cache, Namespace namespace) {
        return cache.keys(ResourceType.PLACEMENTS, namespace).stream()
                .flatMap(key -> cache.placement(key).stream());
    }

    private static Stream<ResourceKey> dependencies(Placement placement) {
        return placement.spec().dependencies().stream()
                .map(dependency -> dependency.key(placement.namespace()));
    }
}
