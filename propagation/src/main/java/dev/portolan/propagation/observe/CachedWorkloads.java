package dev.portolan.propagation.observe;

import dev.portolan.members.informer.PodRecord;
import dev.portolan.model.autoscale.MemberWorkloads;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The workloads of a Ready member, from informer caches that are in sync.
 *
 * @param cachedPods the pods that have not terminated, by their top-level owner
 */
record CachedWorkloads(MemberView view, Map<ResourceKey, List<PodRecord>> cachedPods)
        implements MemberWorkloads {

    @Override
    public boolean hasCopy(ResourceKey template) {
        return view.managedObjects().containsKey(template);
    }

    @Override
    public Copy copyOf(ResourceKey template) {
        if (!hasCopy(template)) {
            return Copy.NONE;
        }
        return new Copy(
                cachedPods.getOrDefault(template, List.of()).stream()
                        .map(PodRecord::toObserved)
                        .toList(),
                Optional.ofNullable(view.workloads().get(template))
                        .map(WorkloadReport::ready)
                        .orElse(0),
                Optional.ofNullable(view.facts().autoscalers().get(template)),
                view.autoscaledReplicas(template));
    }
}
