package dev.portolan.scheduler.loop;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.FormerPolicy;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.InFlightPlacements;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.queue.RetryQueue;
import dev.portolan.scheduler.loop.queue.WatchEventClassifier;
import dev.portolan.scheduler.loop.step.SchedulingEffect;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the {@link FormerPolicy} of a deselected object, and deletes those that none needs. Not
 * thread-safe.
 */
final class FormerPolicies {
    private final ClusterCache cache;
    private final WorkloadCache workloads;
    private final InFlightPlacements inFlight;
    private final Set<ResourceKey> unchecked = new TreeSet<>();
    private Optional<Instant> retryAt = Optional.empty();

    FormerPolicies(ClusterCache cache, WorkloadCache workloads, InFlightPlacements inFlight) {
        this.cache = cache;
        this.workloads = workloads;
        this.inFlight = inFlight;
    }

    /**
     * Returns the display name of the copy of a placement's policy: of the present version if that
     * still binds the template, or else of the last that selected it. The state machine copies the
     * present version when the Placement names the copy.
     */
    Optional<String> lastOf(ResourceKey key) {
        Placement placement = cache.placement(key).orElseThrow();
        List<StoredObject> versions =
                placement.policyKey().stream()
                        .flatMap(policy ->
                                Stream.concat(
                                        cache.get(policy).stream(),
                                        cache.formerVersionsOf(policy)
                                                .filter(copy ->
                                                        !placement
                                                                .spec()
                                                                .basedOn()
                                                                .isAfter(copy.revision()))))
                        .filter(version -> cache.policies().containsKey(version.key()))
                        .sorted(Comparator.comparing(StoredObject::revision).reversed())
                        .toList();
        return placement
                .policyKey()
                .flatMap(named -> bindingOrigin(named, key))
                .or(() ->
                        versions.stream()
                                .filter(version -> selects(version.key(), key))
                                .findFirst())
                .or(() -> versions.stream().findFirst())
                .map(StoredObject::content)
                .map(policy ->
                        FormerPolicy.isName(policy.name()) ? policy : FormerPolicy.of(policy))
                .map(copy -> PlacementPolicy.display(copy.namespace(), copy.name()));
    }

    private Optional<StoredObject> bindingOrigin(ResourceKey named, ResourceKey placement) {
        PlacementPolicy origin = cache.policies().get(FormerPolicy.originOf(named));
        return origin == null
                ? Optional.empty()
                : workloads
                        .template(placement)
                        .filter(template -> origin.stillBinds(template.content(), named))
                        .flatMap(_ -> cache.get(origin.key()));
    }

    private boolean selects(ResourceKey policy, ResourceKey placement) {
        PlacementPolicy found = cache.policies().get(policy);
        return found != null
                && workloads
                        .template(placement)
                        .map(StoredObject::content)
                        .filter(found::selects)
                        .isPresent();
    }

    void recheckAll() {
        cache.ofType(FormerPolicy.TYPE).forEach(copy -> unchecked.add(copy.key()));
    }

    /** Follows a change that the cache has applied. */
    void onEvent(WatchEvent event) {
        ResourceKey key = event.object().key();
        unchecked.remove(key);
        Optional<ResourceKey> policy =
                key.type().equals(ResourceType.PLACEMENTS)
                                && WatchEventClassifier.differs(event, "spec", "policy")
                        ? PlacementPolicy.keyOf(
                                event.previous()
                                        .orElse(event.object())
                                        .content()
                                        .text("spec", "policy"))
                        : Optional.of(key).filter(_ -> PlacementPolicy.isType(key.type()));
        policy.map(FormerPolicy::originOf).stream()
                .flatMap(cache::formerVersionsOf)
                .forEach(copy -> unchecked.add(copy.key()));
    }

    void onDeletionFailed(Instant now) {
        retryAt = Optional.of(now.plus(RetryQueue.MAX_BACKOFF));
    }

    Optional<Instant> nextDeadline() {
        return retryAt;
    }

    List<SchedulingEffect> deleteUnused(Instant now) {
        if (retryAt.filter(due -> !now.isBefore(due)).isPresent()) {
            retryAt = Optional.empty();
            recheckAll();
        }
        List<SchedulingEffect> deletions = new ArrayList<>();
        Set<ResourceKey> busy = new HashSet<>();
        if (!unchecked.isEmpty()) {
            inFlight.forEach(
                    (_, next) -> next.policyKey().map(FormerPolicy::originOf).ifPresent(busy::add));
        }
        for (ResourceKey key : List.copyOf(unchecked)) {
            if (!busy.contains(FormerPolicy.originOf(key))) {
                unchecked.remove(key);
                cache.get(key)
                        .filter(copy -> !isNeeded(copy))
                        .ifPresent(copy ->
                                deletions.add(new SchedulingEffect.Delete(key, copy.revision())));
            }
        }
        return deletions;
    }

    /** The change that needs a copy has the next revision, and may be yet to arrive. */
    private boolean isNeeded(StoredObject copy) {
        ResourceKey origin = FormerPolicy.originOf(copy.key());
        return copy.revision().equals(cache.revision())
                || !cache.placedBy(copy.key()).isEmpty()
                || cache.placedBy(origin).stream()
                        .filter(placement -> !selects(origin, placement))
                        .flatMap(placement -> lastOf(placement).stream())
                        .anyMatch(
                                PlacementPolicy.display(origin.namespace(), copy.key().name())
                                        ::equals);
    }
}
