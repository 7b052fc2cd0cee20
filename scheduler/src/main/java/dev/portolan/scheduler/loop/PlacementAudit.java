package dev.portolan.scheduler.loop;

import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * A slow pass that finds Placements which are missing, or made for another policy or replica count.
 * It does not judge the choice of members, which may be older than their capacity by design. Not
 * thread-safe.
 */
final class PlacementAudit {
    private static final int KEYS_PER_STEP = 100;
    private static final Duration STEP_INTERVAL = Duration.ofSeconds(10);

    private final ClusterCache cache;
    private final WorkloadCache workloads;
    private Iterator<ResourceKey> pass = Collections.emptyIterator();
    private Instant dueAt = Instant.MIN;

    PlacementAudit(ClusterCache cache, WorkloadCache workloads) {
        this.cache = cache;
        this.workloads = workloads;
    }

    List<ResourceKey> pollSuspects(Instant now) {
        if (now.isBefore(dueAt)) {
            return List.of();
        }
        dueAt = now.plus(STEP_INTERVAL);
        if (!pass.hasNext()) {
            pass = List.copyOf(workloads.placementKeys()).iterator();
        }
        return Streams.stream(Iterators.limit(pass, KEYS_PER_STEP)).filter(this::differs).toList();
    }

    private boolean differs(ResourceKey key) {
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
}
