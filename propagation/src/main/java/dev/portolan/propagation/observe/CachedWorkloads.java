package dev.portolan.propagation.observe;

import dev.portolan.members.informer.PodGroup;
import dev.portolan.model.autoscale.MemberWorkloads;
import dev.portolan.model.autoscale.ObservedPod;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The workloads of a Ready member, from informer caches that are in sync.
 *
 * @param cachedPods the pods that have not terminated, by their top-level owner
 */
record CachedWorkloads(
        MemberView view, Map<ResourceKey, List<PodGroup>> cachedPods, CopyPodReader reader)
        implements MemberWorkloads {

    @Override
    public boolean hasCopy(ResourceKey template) {
        return view.managedObjects().containsKey(template) && !view.showsUnaccountedCopy(template);
    }

    @Override
    public Copy copyOf(ResourceKey template) {
        if (!hasCopy(template)) {
            return Copy.NONE;
        }
        return new Copy(
                Optional.ofNullable(view.workloads().get(template))
                        .map(WorkloadReport::ready)
                        .orElse(0),
                Optional.ofNullable(view.facts().autoscalers().get(template)),
                view.autoscaledReplicas(template));
    }

    @Override
    public CompletableFuture<List<ObservedPod>> readPods(ResourceKey template) {
        List<PodGroup> groups = cachedPods.getOrDefault(template, List.of());
        Document copy = view.managedObjects().get(template);
        return copy == null || !hasCopy(template) || groups.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : reader.read(template, copy, groups);
    }
}
